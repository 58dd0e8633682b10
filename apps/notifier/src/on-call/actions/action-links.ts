import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { appendTo, findMax, getOrAdd, unique } from '@tocsin/common/collections';
import { quoteMeta } from '@tocsin/go/text/quote';
import { type Labels, sortedNames } from '@tocsin/labels/label-set';
import type { ActionTokens, ActionUrls } from '../../receivers/integration';
import type { SilenceMatcher } from '../../suppression/silences/silence';

/** What a link in a notification does. */
export type LinkedAction = 'acknowledge' | 'silence';

/** How long links work, ms. */
export const LINK_LIFETIME_MS = 24 * 60 * 60_000;

/** Path of the links, below the external URL. Short, because the links are also in text messages. */
const LINK_PATH = '/a/';

/** Path of the signed links to calendars. Login proxies already leave everything below `LINK_PATH` open. */
export const CALENDAR_LINK_PATH = `${LINK_PATH}calendar.ics`;

/** The firing alerts of the notification that contained a link. */
interface LinkScope {
  /** See `toAlertsId`. */
  readonly id: string;
  /** None of the alerts started after this time, epoch ms. */
  readonly startedByMs: number;
}

/** The content of a signed link. It acts on those alerts of one notification that are still firing. */
export interface ActionLink {
  readonly action: LinkedAction;
  readonly groupId: string;
  /** See `hashReceiverName`. */
  readonly receiver: string;
  /** When the link expires, epoch ms. The token rounds it up to a whole minute. */
  readonly endsAtMs: number;
  /** The alerts that the link applies to. */
  readonly alerts: LinkScope;
}

/** Returns eight hex digits that identify the link's receiver, because the name would not fit into a token. */
export function hashReceiverName(receiver: string): string {
  return createHash('sha256').update(receiver).digest().toString('hex', 0, BYTES.receiver);
}

/** Creates the signed tokens for a notification's buttons. Every delivery attempt gets the same tokens. */
export function createActionTokens(
  {
    groupId,
    receiver,
    decidedAtMs,
    alerts,
  }: { groupId: string; receiver: string; decidedAtMs: number; alerts: LinkScope },
  key: string,
): ActionTokens {
  const to = { groupId, receiver: hashReceiverName(receiver), endsAtMs: decidedAtMs + LINK_LIFETIME_MS, alerts };
  const token = (action: LinkedAction): string => signLink({ action, ...to }, key);
  return { acknowledge: token('acknowledge'), silence: token('silence') };
}

/** Turns signed tokens into links below `externalUrl`. */
export function toActionUrls(externalUrl: string, { acknowledge, silence }: ActionTokens): ActionUrls {
  return { acknowledge: toActionUrl(externalUrl, acknowledge), silence: toActionUrl(externalUrl, silence) };
}

/** Turns one signed token into a link below `externalUrl`. */
export function toActionUrl(externalUrl: string, token: string): string {
  return `${externalUrl}${LINK_PATH}${token}`;
}

/** The result of `readLink`. */
type ReadLinkResult =
  | { readonly ok: true; readonly link: ActionLink }
  | { readonly ok: false; readonly reason: 'invalid' | 'expired' };

/**
 * The actions, indexed by the first byte of a token. Tokens must stay short: they have 63 characters, and Telegram
 * allows 64 in a button's data.
 */
const ACTIONS: readonly LinkedAction[] = ['acknowledge', 'silence'];
const BYTES = { action: 1, minute: 4, group: 12, receiver: 4, startedBy: 6, alertsId: 8, signature: 12 };
const HEAD_BYTES = BYTES.action + BYTES.minute + BYTES.group + BYTES.receiver;
const SCOPE_BYTES = BYTES.startedBy + BYTES.alertsId;
const MAX_STARTED_BY_MS = 2 ** (8 * BYTES.startedBy) - 1;
const MINUTE_MS = 60_000;

/** Encodes and signs a link's content. Returns the token, which is the last segment of the link's URL. */
export function signLink({ action, groupId, receiver, endsAtMs, alerts }: ActionLink, key: string): string {
  const content = Buffer.alloc(HEAD_BYTES + SCOPE_BYTES);
  content.writeUInt8(ACTIONS.indexOf(action), 0);
  content.writeUInt32BE(Math.ceil(endsAtMs / MINUTE_MS), BYTES.action);
  content.write(groupId + receiver, BYTES.action + BYTES.minute, 'hex');
  content.writeUIntBE(Math.min(Math.ceil(alerts.startedByMs), MAX_STARTED_BY_MS), HEAD_BYTES, BYTES.startedBy);
  content.write(alerts.id, HEAD_BYTES + BYTES.startedBy, 'hex');
  return Buffer.concat([content, computeSignature(content, key)]).toString('base64url');
}

/** Checks the signature and the expiry of a token, and returns its content. */
export function readLink(token: string, key: string, nowMs: number): ReadLinkResult {
  const bytes = Buffer.from(token, 'base64url');
  const content = bytes.subarray(0, -BYTES.signature);
  if (content.length !== HEAD_BYTES + SCOPE_BYTES) return { ok: false, reason: 'invalid' };
  const isSigned = timingSafeEqual(bytes.subarray(content.length), computeSignature(content, key));
  const action = ACTIONS[content.readUInt8(0)];
  if (!isSigned || action === undefined) return { ok: false, reason: 'invalid' };
  const endsAtMs = content.readUInt32BE(BYTES.action) * MINUTE_MS;
  if (nowMs >= endsAtMs) return { ok: false, reason: 'expired' };
  const ids = content.toString('hex', BYTES.action + BYTES.minute, HEAD_BYTES);
  const groupId = ids.slice(0, 2 * BYTES.group);
  const receiver = ids.slice(2 * BYTES.group);
  const alerts = readScope(content.subarray(HEAD_BYTES));
  return { ok: true, link: { action, groupId, receiver, endsAtMs, alerts } };
}

/** Returns the start of the minute in which a link's notification was created, in epoch ms. */
export function getLinkCreatedMs({ endsAtMs }: ActionLink): number {
  return endsAtMs - LINK_LIFETIME_MS - MINUTE_MS;
}

function readScope(bytes: Buffer): LinkScope {
  return { id: bytes.toString('hex', BYTES.startedBy), startedByMs: bytes.readUIntBE(0, BYTES.startedBy) };
}

/**
 * Returns whether a link may act on a firing alert that its receiver has been notified of.
 *
 * `fingerprints` are those of `link.alerts`. `lastDecidedAtMs` is the time of the receiver's latest notification for
 * the alert's group.
 */
export function isCoveredByLink(
  link: ActionLink,
  fingerprints: ReadonlySet<string>,
  alert: { readonly fingerprint: string; readonly startsAtMs: number },
  lastDecidedAtMs: number,
): boolean {
  if (!fingerprints.has(alert.fingerprint)) return false;
  // An alert that resolves and fires again between two flushes causes no new notification. The old link must keep
  // working for that alert until the receiver gets a newer notification.
  return alert.startsAtMs <= link.alerts.startedByMs || lastDecidedAtMs < alert.startsAtMs;
}

function computeSignature(content: Buffer, key: string): Buffer {
  return createHmac('sha256', key).update(content).digest().subarray(0, BYTES.signature);
}

interface Labelled {
  readonly labels: Labels;
}

/**
 * Returns one list of matchers for each silence that is needed to cover exactly these alerts. Each silence matches on
 * every label, and uses a regex of several values for at most one label.
 *
 * `group` has other alerts that must not be silenced. Labels that only those alerts have are matched as empty.
 */
export function buildSilenceMatchers(alerts: readonly Labelled[], group: readonly Labelled[]): SilenceMatcher[][] {
  const names = unique([...alerts, ...group].flatMap(({ labels }) => Object.keys(labels))).sort();
  const counts = names.map(indexLabelValues(alerts)).map((values) => values.length);
  const most = findMax(counts, (count) => count);
  const listed = names[counts.indexOf(most)];
  const sets = new Map<string, Labelled[]>();
  for (const alert of alerts) {
    const others = sortedNames(alert.labels).filter((name) => name !== listed);
    const key = JSON.stringify(others.map((name) => [name, alert.labels[name]]));
    appendTo(sets, key, alert);
  }
  return [...sets.values()].map((set) => {
    const listValues = indexLabelValues(set);
    return names.map((name) => toSilenceMatcher(name, listValues(name)));
  });
}

/**
 * Returns the candidates whose labels are a strict superset of the labels of any of `alerts`. A silence for such an
 * alert would match the candidate too.
 */
export function findWithMoreLabels(alerts: readonly Labelled[], candidates: Iterable<Labelled>): Labelled[] {
  const toKey = (names: readonly string[], labels: Labels): string => JSON.stringify(names.map((name) => labels[name]));
  const shapesByNames = new Map<string, { names: readonly string[]; keys: Set<string> }>();
  for (const { labels } of alerts) {
    const names = sortedNames(labels);
    getOrAdd(shapesByNames, JSON.stringify(names), () => ({ names, keys: new Set<string>() })).keys.add(
      toKey(names, labels),
    );
  }
  const shapes = [...shapesByNames.values()];
  const alertNames = new Set(alerts.map(({ labels }) => labels['alertname']));
  return [...candidates].filter(({ labels }) => {
    // This cheap check avoids building keys for most alerts in a large store.
    if (!alertNames.has(labels['alertname']) && !alertNames.has(undefined)) return false;
    const count = Object.keys(labels).length;
    return shapes.some(({ names, keys }) => count > names.length && keys.has(toKey(names, labels)));
  });
}

/**
 * Returns a function that lists a label's distinct values in these alerts, including '' if an alert lacks the label. It
 * indexes the labels first, because thousands of alerts can each have a different label name.
 */
function indexLabelValues(alerts: readonly Labelled[]): (name: string) => readonly string[] {
  const present = new Map<string, string[]>();
  for (const { labels } of alerts) {
    for (const [name, value] of Object.entries(labels)) {
      appendTo(present, name, value);
    }
  }
  return (name) => {
    const values = present.get(name) ?? [];
    return unique(values.length < alerts.length ? ['', ...values] : values).sort();
  };
}

function toSilenceMatcher(name: string, values: readonly string[]): SilenceMatcher {
  const [value = ''] = values;
  return values.length === 1 ? { name, op: '=', value } : { name, op: '=~', value: values.map(quoteMeta).join('|') };
}
