import { gauge } from '@tocsin/common/metrics/metric-definition';

/** Both applications have it. */
export const unreadableRowsGauge = gauge(
  'tocsin_state_unreadable_rows',
  'Rows of the state that were lost or skipped since the start, because they cannot be read.',
);
