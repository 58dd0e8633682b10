// Cuts the texts of alerts for fallback messages, before anything copies or escapes them (ADR 61).
import { ascending } from '@tocsin/common/order';
import { truncateRunes } from '@tocsin/common/text';
import { NO_DATA } from '@tocsin/labels/alert';
import { createLabels, type Labels } from '@tocsin/labels/label-set';
import type { NotifiedAlert } from '../../storage/notifications/notification-record';

/** The characters that the names and values of one set of labels or annotations share. */
const MAX_SET_LENGTH = 2_000;
const MAX_PAIRS = 50;
const MAX_TEXT_LENGTH = 1_000;

/** The names that are kept if a set has too many. Without `NO_DATA`, a timeout would look like a recovery. */
const ESSENTIAL_NAMES: ReadonlySet<string> = new Set(['alertname', 'severity', 'summary', NO_DATA]);

/** Returns the alert with at most 6,000 characters of text. Its fingerprint and status don't change. */
export function shortenAlert(alert: NotifiedAlert): NotifiedAlert {
  const { labels, annotations, generatorURL, resolution } = alert;
  return {
    ...alert,
    labels: shortenLabels(labels),
    annotations: shortenLabels(annotations),
    generatorURL: truncateRunes(generatorURL, MAX_TEXT_LENGTH),
    ...(resolution && { resolution: { ...resolution, text: truncateRunes(resolution.text, MAX_TEXT_LENGTH) } }),
  };
}

/** Returns at most 50 labels with 2,000 characters in all. Short labels stay complete, and long ones share the rest. */
export function shortenLabels(labels: Labels): Labels {
  const pairs = Object.entries(labels)
    .sort(ascending(([name]) => (ESSENTIAL_NAMES.has(name) ? 0 : 1)))
    .slice(0, MAX_PAIRS)
    .sort(ascending(([name, value]) => name.length + value.length));
  const shortened: [string, string][] = [];
  let freeLength = MAX_SET_LENGTH;
  for (const [name, value] of pairs) {
    const share = Math.floor(freeLength / (pairs.length - shortened.length));
    const nameLength = Math.min(name.length, Math.max(share - value.length, Math.floor(share / 2)));
    const valueLength = Math.min(value.length, share - nameLength);
    shortened.push([truncateRunes(name, nameLength), truncateRunes(value, valueLength)]);
    freeLength -= nameLength + valueLength;
  }
  return createLabels(shortened);
}
