import { truncateRunes } from '@tocsin/common/text';
import { quoteMeta } from '@tocsin/go/text/quote';
import { measureLabels } from '@tocsin/labels/label-set';
import { formatLabelMatchers } from '@tocsin/labels/matchers/matcher';
import type { NotificationFacts } from './notification-facts';

/** The links from a notification to the web UI. */
interface GroupLinks {
  /** Opens all alerts of the receiver. */
  readonly alerts: string;
  /** Opens the group's alerts, or its past alerts once all have resolved. A single alert opens with its details. */
  readonly group: string;
}

/** With longer group labels, a link has no filter. No receiver would show such a link in full. */
const MAX_FILTER_LENGTH = 8_000;

/** Builds the web UI links for a notification's receiver and alert group. */
export function buildGroupLinks({
  externalUrl,
  groupReceiver,
  notification,
}: Pick<NotificationFacts, 'externalUrl' | 'groupReceiver' | 'notification'>): GroupLinks {
  if (notification.shiftMessage !== undefined) {
    const onCall = `${externalUrl}/#/on-call`;
    return { alerts: onCall, group: onCall };
  }
  // As in Alertmanager's links, the receiver is a regular expression.
  const alerts = `${externalUrl}/#/alerts?receiver=${urlPart(quoteMeta(groupReceiver))}`;
  const { groupLabels } = notification;
  const filter = measureLabels(groupLabels) > MAX_FILTER_LENGTH ? '' : formatLabelMatchers(groupLabels);
  const [first] = notification.alerts;
  const only = first !== undefined && notification.alerts.length === 1 ? `&alert=${first.fingerprint}` : '';
  return { alerts, group: `${alerts}${filter === '' ? '' : `&filter=${urlPart(filter)}`}${only}` };
}

/** In a message's text, a link to the web UI loses its filter above this length, to leave room for the alerts. */
export const MAX_LINK_LENGTH = 800;

/**
 * Truncates a URL to `limit` code points. A web UI link loses its whole filter, because a partial filter is invalid.
 */
export function truncateLink(url: string, limit: number): string {
  return truncateRunes(truncateRunes(url, limit) === url ? url : url.replace(/&filter=[^&]*/, ''), limit);
}

/** Returns whether the text is an HTTP or HTTPS URL. Alerts can contain anything, including `javascript:` URLs. */
export function isHttpUrl(text: string): boolean {
  return /^https?:\/\//i.test(text);
}

/** Characters that are invalid in URLs, or end a link in Markdown or Slack's markup. */
const UNSAFE = /[\s\p{Cc}"()<>\\|`]/gu;

/** Escapes an HTTP URL so that it is safe as a link in any markup. Returns '' for any other text. */
export function httpUrl(text: string): string {
  const url = text.trim();
  return isHttpUrl(url) ? url.replace(UNSAFE, percentEncode) : '';
}

/** Encodes a text as part of a URL that is safe in links of any markup. */
export function urlPart(text: string): string {
  return encodeURIComponent(text).replace(/[()]/g, percentEncode);
}

/** Percent-encodes the Markdown characters in a URL, because escaping them with a backslash would break the link. */
export function withoutMarkup(url: string): string {
  return url.replace(/[_*~]/g, percentEncode);
}

function percentEncode(char: string): string {
  const code = char.charCodeAt(0);
  return code < 0x80 ? `%${code.toString(16).toUpperCase().padStart(2, '0')}` : encodeURIComponent(char);
}
