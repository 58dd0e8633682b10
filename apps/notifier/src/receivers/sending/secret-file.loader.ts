import { fileReason } from '@tocsin/common/errors/input-errors';
import type { Secret } from '@tocsin/config/secret';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { keyOf } from '../settings/checks';
import { NotSent, retryable, type Undelivered } from './sender';

/** The setting `name` of an integration, or the content of its `…File`. Throws `NotSent` if that cannot be read. */
export async function settingOf<Name extends string>(
  config: Readonly<Record<NoInfer<Name>, Secret | string | number> & Record<`${NoInfer<Name>}File`, string>>,
  name: Name,
  whiteSpace?: 'trim' | 'keep',
): Promise<string> {
  const [value, file] = [config[name] as Secret | string | number, config[`${name}File`] as string];
  const inline = typeof value === 'number' ? String(value) : value;
  const setting = await readSetting(inline, file, file && `${keyOf(name)}_file`, whiteSpace);
  if (!setting.ok) throw new NotSent(setting.outcome);
  return setting.text;
}

type Setting = { readonly ok: true; readonly text: string } | { readonly ok: false; readonly outcome: Undelivered };

/** A setting that is configured directly or in a file. The file is read for each notification, so changes take effect at once.
 *  `field` is the name of the file's setting, for messages. Alertmanager trims most files, but not all. */
export async function readSetting(
  value: Secret | string,
  file: string,
  field: string,
  whiteSpace: 'trim' | 'keep' = 'trim',
): Promise<Setting> {
  if (file === '') return { ok: true, text: typeof value === 'string' ? value : value.reveal() };
  try {
    const text = await readTextFile(file);
    // Possibly another process is just writing it.
    if (text.trim() === '') return unreadable(field, file, 'it is empty');
    return { ok: true, text: whiteSpace === 'trim' ? text.trim() : text };
  } catch (error) {
    return unreadable(field, file, fileReason(error));
  }
}

function unreadable(field: string, file: string, reason: string): Setting {
  return { ok: false, outcome: retryable(`read ${field} ${file}: ${reason}`) };
}
