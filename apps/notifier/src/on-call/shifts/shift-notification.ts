import { formatLabelSet } from '@tocsin/labels/label-set';
import { type Kind, opensIncidents, settings } from '../../receivers/integration-kinds';
import { createSampleAlert, createSampleNotification } from '../../receivers/templates/examples';
import type { Integration, Notification } from '../../receivers/integration';
import type { ShiftMessage } from './shift-texts';

/** Webhooks can recognize the messages by these alert names, so they must not change. */
const ALERT_NAMES = { handoff: 'TocsinHandoff', shifts: 'TocsinShiftsGiven' } as const;

/** Returns whether a contact can take a message without ringing a telephone or opening an incident. */
export function takesShiftMessages({ kind, takesOnlyPages }: Pick<Integration, 'kind' | 'takesOnlyPages'>): boolean {
  return !takesOnlyPages && !opensIncidents(kind);
}

/**
 * Wraps a message in a quiet notification. Its single alert carries the text for webhooks, whose format requires one.
 * The group key never matches a real group's.
 *
 * For a program, the alert has already resolved. A firing one would open an incident that nothing ever closes.
 */
export function buildShiftNotification(
  { kind, subject, body }: ShiftMessage,
  contact: Pick<Integration, 'kind'>,
  nowMs: number,
): Notification {
  const labels = { alertname: ALERT_NAMES[kind] };
  const annotations = { description: body, summary: subject };
  const endsAtMs = settings[contact.kind as Kind].traits.isForPrograms ? nowMs : 0;
  const alert = createSampleAlert({ labels, annotations, startsAtMs: nowMs, endsAtMs });
  return createSampleNotification({
    sequence: nowMs,
    groupKey: `{}:${formatLabelSet({ tocsin_shift_message: subject })}`,
    groupLabels: labels,
    alerts: [alert],
    isForPerson: true,
    loudness: 'quiet',
    shiftMessage: { subject, body },
  });
}
