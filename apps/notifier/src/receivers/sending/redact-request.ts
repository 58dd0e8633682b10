import { StringDecoder } from 'node:string_decoder';
import type { WebhookRequest } from '@tocsin/api/receivers';
import { describeError } from '@tocsin/common/log/log';
import { formatStack, UnexpectedError } from '@tocsin/common/log/stack';
import { isSecretName, Secret } from '@tocsin/config/secret';
import { decodePercent, redact } from '@tocsin/http/client/redact';
import type { Notification } from '../integration';
import type { RequestBody } from './sender';

/** How much of a body is kept. That is enough for about a hundred ordinary alerts. */
const MAX_BODY_BYTES = 64 * 1024;

/** The most characters that one byte of a secret can take in a body, as in `\u0026`. */
const MAX_ESCAPE_LENGTH = 6;

/** Returns a request without these secrets, and with at most 64 KiB of its body. */
export function redactRequest(messageId: string, body: RequestBody, secrets: readonly string[]): WebhookRequest {
  const totalBytes = typeof body === 'string' ? Buffer.byteLength(body) : body.totalBytes;
  // A secret that is cut in two isn't recognized, so this reads beyond the limit and drops that margin afterward.
  const margin = MAX_ESCAPE_LENGTH * Math.max(0, ...secrets.map((secret) => Buffer.byteLength(secret)));
  const start = readStart(body, MAX_BODY_BYTES + margin);
  const redacted = redact(start, secrets);
  const isWhole = totalBytes <= MAX_BODY_BYTES + margin;
  const safe = isWhole ? redacted : redacted.substring(0, redacted.length - margin);
  const kept = readStart(safe, MAX_BODY_BYTES);
  return { messageId, body: kept, totalBytes, isTruncated: !isWhole || kept !== safe, isRedacted: redacted !== start };
}

/** Returns the complete characters in the first `maxBytes` of a body. */
function readStart(body: RequestBody, maxBytes: number): string {
  const decoder = new StringDecoder();
  let text = '';
  let leftBytes = maxBytes;
  for (const chunk of typeof body === 'string' ? [Buffer.from(body)] : body.readChunks()) {
    text += decoder.write(chunk.subarray(0, leftBytes));
    leftBytes -= chunk.length;
    if (leftBytes <= 0) break;
  }
  return text;
}

/** Returns the tokens of a notification's links and buttons, with which anyone can acknowledge and silence its alerts. */
export function listActionTokens(notification: Notification): string[] {
  const { links, buttons } = notification.alarmActions ?? notification;
  return Object.values({ ...links, ...buttons }).map((text: string) => text.slice(text.lastIndexOf('/') + 1));
}

/**
 * Lists the parts of a URL or URL template that look secret. Unlike `listUrlSecrets`, it spares ordinary words, because
 * a path such as `/notification` would otherwise destroy the body's field `notification_reason`.
 */
export function listUrlTokens(url: string): string[] {
  const [origin = '', user = '', password = ''] = /^https?:\/\/(?:([^/:@]*)(?::([^/@]*))?@)?[^/?]*/i.exec(url) ?? [];
  const rest = url.slice(origin.length);
  const parameters = [...new URLSearchParams(rest.split('?')[1])];
  const named = parameters.filter(([name]) => isSecretName(name)).map(([, value]) => value);
  const keys = [user, ...rest.split(/[/?&=#]/)].filter(looksLikeKey);
  return [password, ...named, ...keys].flatMap((token) => [token, decodePercent(token)]);
}

function looksLikeKey(word: string): boolean {
  return word.length >= (/[\dA-Z]/.test(word) ? 8 : 16);
}

/** Returns a copy of an integration's unexpected error, without the secrets of its settings, links, and URLs. */
export function redactBug(error: unknown, settings: object, notification: Notification): UnexpectedError {
  const message = describeError(error);
  const configured = listConfiguredSecrets(settings);
  const urls = [...configured, ...(message.match(/https?:\/\/[^\s"']+/g) ?? [])];
  const secrets = [...configured, ...urls.flatMap(listUrlTokens), ...listActionTokens(notification)];
  return new UnexpectedError(redact(message, secrets), formatStack(error));
}

function listConfiguredSecrets(value: unknown): string[] {
  if (value instanceof Secret) return [value.reveal()];
  if (typeof value !== 'object' || value === null) return [];
  return (value instanceof Map ? [...value.values()] : Object.values(value)).flatMap(listConfiguredSecrets);
}
