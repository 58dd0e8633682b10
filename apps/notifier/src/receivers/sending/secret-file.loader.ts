import { describeFileError } from '@tocsin/common/errors/input-errors';
import type { Secret } from '@tocsin/config/secret';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { keyOf } from '../settings/checks';
import { NotSent, retryable } from './sender';

/** The setting `name` of an integration, or the content of its `…File`. Throws `NotSent` if that cannot be read. */
export async function settingOf<Name extends string>(
  config: Readonly<Record<NoInfer<Name>, Secret | string | number> & Record<`${NoInfer<Name>}File`, string>>,
  name: Name,
  whiteSpace?: 'trim' | 'keep',
): Promise<string> {
  const [value, file] = [config[name] as Secret | string | number, config[`${name}File`] as string];
  return readSetting(
    typeof value === 'number' ? String(value) : value,
    file,
    file && `${keyOf(name)}_file`,
    whiteSpace,
  );
}

/** A setting that is configured directly or in a file. The file is read for each notification, so changes take effect at once.
 *  `field` is the name of the file's setting, for messages. Alertmanager trims most files, but not all. Throws `NotSent`. */
export async function readSetting(
  value: Secret | string,
  file: string,
  field: string,
  whiteSpace = 'trim',
): Promise<string> {
  if (file === '') return typeof value === 'string' ? value : value.reveal();
  const unreadable = (reason: string): NotSent => new NotSent(retryable(`read ${field} ${file}: ${reason}`));
  const text = await readTextFile(file).catch((error: unknown) => Promise.reject(unreadable(describeFileError(error))));
  // Possibly another process is just writing it.
  if (text.trim() === '') throw unreadable('it is empty');
  return whiteSpace === 'trim' ? text.trim() : text;
}
