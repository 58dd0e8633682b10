// Redacts the successful responses of a Prometheus-compatible API. `HttpClient` redacts only error responses.
import { isRecord, parseJson } from '@tocsin/common/json';
import { mapValues } from '@tocsin/common/records';
import { forEachInSlices, type Sliced } from '@tocsin/common/time/slices';
import { hideSecretValues, hideUrlSecrets } from '@tocsin/config/secret';

/**
 * Returns a response of `/api/v1/targets` without the secrets in its URLs, errors, and discovered labels. A target's
 * final labels stay, because they identify its series and alerts.
 */
export function* hideTargetSecrets(body: string): Sliced<string> {
  const response = parseJson(body);
  if (!isRecord(response) || !isRecord(response['data'])) return hideUrlSecrets(body);
  const { activeTargets, droppedTargets } = response['data'];
  yield* forEachInSlices([activeTargets, droppedTargets].flat().filter(isRecord), (target) => {
    for (const [name, value] of Object.entries(target)) {
      if (typeof value === 'string') target[name] = hideUrlSecrets(value);
      else if (name === 'discoveredLabels' && isRecord(value))
        target[name] = hideSecretValues(mapValues(value, String));
    }
  });
  return hideWarningSecrets(JSON.stringify(response));
}

/** The start of a response's warnings. It cannot occur inside a JSON string, where quotes are escaped. */
const WARNINGS_START = '"warnings":';
const WARNINGS = /"warnings":\s*\[(?:\s*"[^"\\]*(?:\\.[^"\\]*)*",?)*/g;

/** The most that `hideWarningSecretsInStream` holds back. Warnings beyond this size pass unchanged. */
const MAX_WARNINGS_BYTES = 1024 * 1024;

/**
 * Returns a response without the secrets in its warnings, which can quote the URL of a failed remote read. The data is
 * neither parsed nor changed.
 */
export function hideWarningSecrets(body: string): string {
  return body.replace(WARNINGS, hideUrlSecrets);
}

/** Like `hideWarningSecrets`, for a response that may be too large to keep in memory. */
export async function* hideWarningSecretsInStream(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  // Latin-1 keeps every byte, even if a chunk ends in the middle of a character.
  const hide = (bytes: Buffer) => Buffer.from(hideWarningSecrets(bytes.toString('latin1')), 'latin1');
  let held = Buffer.alloc(0);
  for await (const chunk of chunks) {
    const bytes = Buffer.concat([held, chunk]);
    const start = bytes.lastIndexOf(WARNINGS_START);
    const isInWarnings = start !== -1 && bytes.length - start <= MAX_WARNINGS_BYTES;
    // The last few bytes could be the first half of `WARNINGS_START`.
    const end = isInWarnings ? start : Math.max(0, bytes.length - WARNINGS_START.length);
    yield hide(bytes.subarray(0, end));
    held = bytes.subarray(end);
  }
  yield hide(held);
}
