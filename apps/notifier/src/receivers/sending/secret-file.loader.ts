import { describeFileError } from '@tocsin/common/errors/input-errors';
import type { Secret } from '@tocsin/config/secret';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { type TextResult, toFailure } from '@tocsin/go/failure';
import { toYamlKey } from '../settings/checks';
import { NotSent, retryable } from './sender';

/**
 * Returns the setting `name`, or the content of the file in `<name>File` if that is set. Throws `NotSent` if the file
 * is unreadable or empty.
 */
export async function loadSetting<Name extends string>(
  config: Readonly<Record<NoInfer<Name>, Secret | string | number> & Record<`${NoInfer<Name>}File`, string>>,
  name: Name,
  whiteSpace?: 'trim' | 'keep',
): Promise<string> {
  const value = config[name] as Secret | string | number;
  const file = config[`${name}File`] as string;
  return readSetting(
    typeof value === 'number' ? String(value) : value,
    file,
    file && `${toYamlKey(name)}_file`,
    whiteSpace,
  );
}

/**
 * Returns `value`, or the content of `file` if that is set. The file is read for each notification, so changes take
 * effect immediately. Throws `NotSent` if the file is unreadable or empty.
 *
 * `field` names the setting in error messages. The content is trimmed unless `whiteSpace` is `keep`, which is for the
 * few settings that Alertmanager doesn't trim.
 */
export async function readSetting(
  value: Secret | string,
  file: string,
  field: string,
  whiteSpace = 'trim',
): Promise<string> {
  if (file === '') return typeof value === 'string' ? value : value.reveal();
  const read = await readSecretFile(file);
  // Another process may be in the middle of writing the file, so this error is retried.
  if (!read.ok) throw new NotSent(retryable(`read ${field} ${file}: ${read.error}`));
  return whiteSpace === 'trim' ? read.text.trim() : read.text;
}

/** Returns the untrimmed content of a file, or why it is unreadable or empty. Never throws. */
export async function readSecretFile(file: string): Promise<TextResult> {
  try {
    const text = await readTextFile(file);
    return text.trim() === '' ? toFailure('it is empty') : { ok: true, text };
  } catch (error) {
    return toFailure(describeFileError(error));
  }
}
