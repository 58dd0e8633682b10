import { formatLabelSet } from '@tocsin/labels/label-set';
import type { Integration, Notification } from '../notifications/integration';
import { opensIncidents } from '../receivers/integration-kinds';
import { createSampleAlert, createSampleNotification } from '../receivers/templates/examples';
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
 */
export function buildShiftNotification({ kind, subject, body }: ShiftMessage, nowMs: number): Notification {
  const labels = { alertname: ALERT_NAMES[kind] };
  const alert = createSampleAlert({ labels, annotations: { description: body, summary: subject }, startsAtMs: nowMs });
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
