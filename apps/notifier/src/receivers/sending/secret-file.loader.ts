import { describeFileError } from '@tocsin/common/errors/input-errors';
import type { Secret } from '@tocsin/config/secret';
import { readTextFile } from '@tocsin/config/text-file.loader';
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
  const unreadable = (reason: string): NotSent => new NotSent(retryable(`read ${field} ${file}: ${reason}`));
  const text = await readTextFile(file).catch((error: unknown) => Promise.reject(unreadable(describeFileError(error))));
  // Another process may be in the middle of writing the file, so this error is retried.
  if (text.trim() === '') throw unreadable('it is empty');
  return whiteSpace === 'trim' ? text.trim() : text;
}
