import { NOBODY_KNOWS } from '@tocsin/api/timeline';
import { NO_LABELS } from '@tocsin/labels/label-set';
import { isNotifiedAsUnknown } from '../../notifications/notification-record';
import { firstNames, namesOf } from './alert-names';
import { notesOf, paragraph } from './alert-notes';
import { type FallbackMessage, groupTitle, subjectOf } from './fallback-message';
import { groupLinks, withoutMarkup } from './links';
import type { NotificationFacts } from './notification-facts';

// Templates are written for "firing" and "resolved". With them, an acknowledgement would look like a new alert, and an end without data
// like good news. So these two use built-in messages instead.

/** The built-in text for everybody who was notified: somebody works on the alerts, or on some of them. */
export function acknowledgedMessage(facts: NotificationFacts): FallbackMessage {
  const { firing, acknowledgement, notification } = facts;
  const others = notification.acknowledgement?.unacknowledged ?? [];
  const left = others.map((labels) => ({ labels, annotations: NO_LABELS }));
  return {
    subject: `[${others.length > 0 ? 'PARTLY ' : ''}ACKNOWLEDGED] ${groupTitle(facts)}`,
    body: [
      ...[acknowledgement, '', ...namesOf(firing)],
      ...(left.length > 0 ? ['', 'Not acknowledged, still firing:', ...namesOf(left)] : []),
    ].join('\n'),
  };
}

/** Nothing fires any more, but some alerts have ended without data, now or in an earlier notification. */
export function unknownMessage(facts: NotificationFacts): FallbackMessage {
  const { alerts, notification } = facts;
  const listed = new Set(alerts.map(({ fingerprint }) => fingerprint));
  const earlier = Object.entries(notification.previous?.withoutData ?? {}).filter(([id]) => !listed.has(id));
  const names = firstNames(earlier.map(([, name]) => name));
  const resolved = alerts.filter((alert) => !isNotifiedAsUnknown(alert));
  const paragraphs = [
    ...notesOf(alerts.filter(isNotifiedAsUnknown)),
    ...(names.length > 0 ? [paragraph(`Ended earlier without data: ${NOBODY_KNOWS}`, names)] : []),
    ...notesOf(resolved, 'Resolved'),
    withoutMarkup(groupLinks(facts).group),
  ];
  // Some receivers show no subject.
  return { subject: subjectOf(facts), body: `Unknown. ${paragraphs.join('\n\n')}`, color: '#808080', tone: '' };
}
