import { createHash } from 'node:crypto';
import { hasPassed } from '@tocsin/common/time/set-back';
import { encodeHeader, encodePhrase, isPlain, quotedPrintable } from '@tocsin/go/encoding/mime-encoding';
import type { NotificationFacts } from '../templates/notification-facts';
import type { Rendering } from '../templates/rendering';
import { type MailAddresses, parseAddresses, parseExactly } from './email-addresses';
import type { EmailConfig } from './email.schema';

/** A mail and its SMTP envelope. */
export interface Mail {
  readonly ok: true;
  readonly from: string;
  readonly to: readonly string[];
  /** Headers and body. */
  readonly text: string;
}

export interface MailOrigin {
  readonly nowMs: number;
  readonly hostname: string;
}

const ADDRESS_HEADERS: ReadonlySet<string> = new Set(['From', 'To', 'Cc', 'Reply-To', 'Sender']);

/** All recipients would see them. Source: RFC 5322, 3.6.3. */
const HIDDEN_HEADERS: ReadonlySet<string> = new Set(['Bcc', 'Resent-Bcc']);

/** Headers such as `X-Priority`. */
const URGENCY = /(?:Priority|Importance)$/;

const DEFAULT_SUBJECT = '{{ template "email.default.subject" . }}';

/** Fails if an address is invalid. Source: Alertmanager, `email`. */
export function emailMessage(
  config: EmailConfig,
  rendering: Rendering,
  origin: MailOrigin,
): Mail | { readonly ok: false; readonly error: string } {
  const { facts, fallback } = rendering;
  const sender = rendering.required(config.from, "'from'");
  const recipients = rendering.required(config.to, "'to'");
  const from = parseAddresses(sender);
  if (!from.ok) return { ok: false, error: `parse 'from' addresses: ${from.error}` };
  const [only, ...others] = addressesOf(from);
  if (only === undefined || others.length > 0) {
    return { ok: false, error: `must be exactly one 'from' address (got: ${others.length + 1})` };
  }
  const to = parseAddresses(recipients);
  if (!to.ok) return { ok: false, error: `parse 'to' addresses: ${to.error}` };

  const configured = { From: config.from, To: config.to, Subject: DEFAULT_SUBJECT, ...config.headers };
  const headers = Object.entries(configured).flatMap(([name, template]) => {
    if (HIDDEN_HEADERS.has(name)) return [];
    const value = rendering.text(template, name === 'Subject' ? 'subject' : URGENCY.test(name) ? 'tone' : undefined);
    if (value !== '' || (fallback === null && facts.hasConfiguredTone)) return [headerLine(name, value.trim())];
    // The template of the header failed.
    const address = name === 'From' ? sender : name === 'To' ? recipients : '';
    return address === '' ? [] : [headerLine(name, address.trim())];
  });
  const id = messageId(config, facts, origin.hostname);
  // Cannot occur in a part: in quoted-printable, a hexadecimal digit follows each `=`.
  const boundary = `=_${sha256([id, origin.nowMs])}`;
  const text = [
    ...headers,
    ...('Message-Id' in configured ? [] : [`Message-Id: ${id}`]),
    ...threading(config, facts, origin.nowMs),
    ...('Date' in configured ? [] : [`Date: ${dateHeader(origin.nowMs)}`]),
    `Content-Type: multipart/alternative; boundary="${boundary}"`,
    'MIME-Version: 1.0',
    '',
    ...partsOf(config, rendering).flatMap(([type, body]) => [
      `--${boundary}`,
      'Content-Transfer-Encoding: quoted-printable',
      `Content-Type: ${type}; charset=UTF-8`,
      '',
      quotedPrintable(body),
    ]),
    `--${boundary}--`,
    '',
  ];
  return { ok: true, from: only, to: addressesOf(to), text: text.join('\r\n') };
}

/** The preferred part comes last. A fallback message has only a text. */
function partsOf(config: EmailConfig, rendering: Rendering): (readonly [type: string, body: string])[] {
  if (rendering.fallback !== null) return [['text/plain', rendering.fallback.body]];
  return [
    ...(config.text === '' ? [] : [['text/plain', rendering.text(config.text)] as const]),
    ...(config.html === '' ? [] : [['text/html', rendering.html(config.html)] as const]),
  ];
}

/** The same in each attempt to send the notification, so that mailboxes recognize duplicates. */
function messageId(config: EmailConfig, facts: NotificationFacts, hostname: string): string {
  const { receiver, alerts, notification } = facts;
  const { groupKey, sequence, reason } = notification;
  const { from, to, headers, html, text } = config;
  const reported = alerts.map(({ fingerprint, startsAtMs, endsAtMs }) => [fingerprint, startsAtMs, endsAtMs]);
  const id = sha256([receiver, from, to, headers, html, text, groupKey, sequence, reason, reported]);
  return `<${id.slice(0, 32)}.${sequence}@${hostname}>`;
}

/** All mails of a group refer to the same non-existent mail, so mail programs show them as a thread. */
function threading({ threading }: EmailConfig, { keyHash }: NotificationFacts, nowMs: number): string[] {
  if (!threading?.enabled) return [];
  const day = threading.threadByDate === 'none' ? '' : new Date(nowMs).toISOString().slice(0, 10);
  const root = `<alert-${keyHash.slice(0, 16)}-${day}@alertmanager>`;
  return [`References: ${root}`, `In-Reply-To: ${root}`];
}

function headerLine(name: string, value: string): string {
  const needsEncoding = !isPlain(value) || !parseExactly(value).ok;
  const addresses = ADDRESS_HEADERS.has(name) && needsEncoding ? parseAddresses(value) : null;
  if (!addresses?.ok) return `${name}: ${encodeHeader(value)}`;
  // Only the display names are encoded, so that the addresses stay readable.
  const mailboxes = addresses.addresses.map((mailbox) =>
    mailbox.name === '' ? mailbox.address : `${encodePhrase(mailbox.name)} <${mailbox.address}>`,
  );
  return `${name}: ${mailboxes.join(',\r\n ')}`;
}

function addressesOf(parsed: MailAddresses): string[] {
  return parsed.ok ? parsed.addresses.map(({ address }) => address) : [];
}

/** Source: Go `time.RFC1123Z`. */
function dateHeader(nowMs: number): string {
  return new Date(nowMs).toUTCString().replace('GMT', '+0000');
}

function sha256(content: unknown): string {
  return createHash('sha256').update(JSON.stringify(content)).digest('hex');
}

/** Maximum number of notifications remembered. */
const MAX_NOTIFICATIONS = 1_000;

/** The default `repeat_interval`, ms. */
const REMEMBERED_MS = 4 * 3_600_000;

interface Remembered {
  readonly rejected: readonly string[];
  readonly sinceMs: number;
}

/** Remembers which recipients a server rejected while it accepted others, so that a retry is not sent to the others again.
 *  Alertmanager sends nothing while one address is rejected. */
export class RejectedRecipients {
  private readonly remembered = new Map<string, Remembered>();

  /** The recipients that have not received the notification. */
  remaining(facts: NotificationFacts, recipients: readonly string[], nowMs: number): readonly string[] {
    const known = this.remembered.size > 0 ? this.remembered.get(keyOf(facts)) : undefined;
    if (known === undefined || hasPassed(REMEMBERED_MS, known.sinceMs, nowMs)) return recipients;
    const left = recipients.filter((address) => known.rejected.includes(address));
    return left.length > 0 ? left : recipients;
  }

  remember(facts: NotificationFacts, rejected: readonly string[], nowMs: number): void {
    const key = keyOf(facts);
    const known = this.remembered.get(key);
    const isNew = known === undefined || hasPassed(REMEMBERED_MS, known.sinceMs, nowMs);
    this.remembered.delete(key);
    this.remembered.set(key, { rejected, sinceMs: isNew ? nowMs : known.sinceMs });
    const [oldest] = this.remembered.keys();
    if (this.remembered.size > MAX_NOTIFICATIONS && oldest !== undefined) this.remembered.delete(oldest);
  }

  forget(facts: NotificationFacts): void {
    if (this.remembered.size > 0) this.remembered.delete(keyOf(facts));
  }
}

/** Identifies the state of a group's alerts, not a notification: each flush creates a new notification. */
function keyOf({ notification: { groupKey }, alerts }: NotificationFacts): string {
  const reported = alerts.map(({ fingerprint, startsAtMs, endsAtMs }) => [fingerprint, startsAtMs, endsAtMs]);
  return createHash('sha256')
    .update(JSON.stringify([groupKey, reported]))
    .digest('hex');
}
