import type * as api from '@tocsin/api/acknowledgements';
import type { AcknowledgementSummary } from '../../notifications/notification-record';

export function acknowledgementJson({ by, atMs, note, untilMs }: AcknowledgementSummary): api.Acknowledgement {
  return { by, at: atMs, ...(note !== '' && { note }), ...(untilMs !== null && { until: untilMs }) };
}
