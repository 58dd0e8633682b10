// The secrets and signatures of Standard Webhooks 1.0. Source: https://www.standardwebhooks.com
import { createHmac } from 'node:crypto';
import type { Sliced } from '@tocsin/common/time/slices';

const SECRET_PREFIX = 'whsec_';
const MIN_KEY_BYTES = 24;

/** The part of an error message that follows the name of an invalid secret. */
export const SECRET_FORMAT =
  `must be ${SECRET_PREFIX} followed by at least ${MIN_KEY_BYTES} bytes in base64; ` +
  `generate one with: echo "${SECRET_PREFIX}$(openssl rand -base64 32)"`;

/** Returns whether the text is a secret that the verifiers of all languages read as the same key. */
export function isSigningSecret(text: string): boolean {
  const key = toKey(text);
  // Node.js skips invalid characters when it decodes base64, so encode the key again and compare.
  return key.length >= MIN_KEY_BYTES && text === SECRET_PREFIX + key.toString('base64');
}

/** Builds the headers of a signed message. They have one signature for each secret, so that a secret can be rotated. */
export function* signMessage(
  id: string,
  chunks: Iterable<string | Uint8Array>,
  secrets: readonly string[],
  nowMs: number,
): Sliced<Record<string, string>> {
  const timestamp = String(Math.floor(nowMs / 1000));
  const signers = secrets.map((secret) => createHmac('sha256', toKey(secret)).update(`${id}.${timestamp}.`));
  for (const chunk of chunks) {
    for (const hmac of signers) hmac.update(chunk);
    yield;
  }
  const signatures = signers.map((hmac) => `v1,${hmac.digest('base64')}`);
  return { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': signatures.join(' ') };
}

function toKey(secret: string): Buffer {
  return Buffer.from(secret.slice(SECRET_PREFIX.length), 'base64');
}
