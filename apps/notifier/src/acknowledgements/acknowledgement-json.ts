import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import type { AcknowledgementSummary } from '../notifications/notification-record';

export function acknowledgementJson({ by, atMs, note, untilMs }: AcknowledgementSummary): Acknowledgement {
  return { by, at: atMs, ...(note !== '' && { note }), ...(untilMs !== null && { until: untilMs }) };
}
