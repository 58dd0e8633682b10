import { unknownEndText } from '@tocsin/api/timeline';
import { NO_DATA } from '@tocsin/labels/alert';
import { labelValue } from '@tocsin/labels/label-set';
import { isNotifiedAsUnknown, type NotifiedAlert } from '../../notifications/notification-record';
import { namesOf } from './alert-names';

/** Any sender can write the annotation, so it is cut to fit one line of a message. */
const MAX_LENGTH = 300;

/** Maximum number of different notes in a message. */
const MAX_NOTES = 10;

/**
 * What built-in messages say about the state of an alert, or '':
 *
 * - `In doubt: target db1:9100 is down (connection refused)`
 * - `No data for one hour: nobody knows whether this goes on`
 * - `Resolved: 71, threshold 80`
 *
 * Reasons that the notifier has inferred are left out. So alerts of Prometheus have no note, and their messages are as in Alertmanager.
 */
export function noteOf(alert: NotifiedAlert): string {
  const { annotations, resolution } = alert;
  const missing = labelValue(annotations, NO_DATA)?.slice(0, MAX_LENGTH).toWellFormed().replace(/\s+/g, ' ');
  if (missing === undefined) return resolution === undefined || resolution.isInferred ? '' : resolvedNote(alert);
  return isNotifiedAsUnknown(alert) ? unknownEndText(missing) : `In doubt: ${missing}`;
}

/** `Resolved: …`, also for a reason that the notifier has inferred. '' if no reason is known. */
export function resolvedNote({ resolution }: NotifiedAlert): string {
  return resolution === undefined ? '' : `Resolved: ${resolution.text}`;
}

/** For each note a paragraph that lists its alerts. `without`: the heading of alerts without a note; '': they are left out. */
export function notesOf(alerts: readonly NotifiedAlert[], without = ''): string[] {
  const noted = [...Map.groupBy(alerts, (alert) => noteOf(alert) || without)].filter(([note]) => note !== '');
  const others = noted.slice(MAX_NOTES).flatMap(([, ofNote]) => ofNote).length;
  return [
    ...noted.slice(0, MAX_NOTES).map(([note, ofNote]) => paragraph(note, namesOf(ofNote))),
    ...(others > 0 ? [`and ${others} more`] : []),
  ];
}

export function paragraph(heading: string, names: readonly string[]): string {
  return [heading, ...names.map((name) => `• ${name}`)].join('\n');
}
