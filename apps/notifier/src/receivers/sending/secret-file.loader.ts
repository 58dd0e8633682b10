import { fileReason } from '@tocsin/common/errors/input-errors';
import type { Secret } from '@tocsin/config/secret';
import { readTextFile } from '@tocsin/config/text-file.loader';
import type { DeliveryOutcome } from '../../notifications/delivery';

type Setting =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly outcome: Extract<DeliveryOutcome, { kind: 'retryable' }> };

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
  return { ok: false, outcome: { kind: 'retryable', reason: 'other', message: `read ${field} ${file}: ${reason}` } };
}
