import { toMetricDocRow, documentedMetrics } from '@tocsin/common/testing/metrics-doc';
import { expect, it } from 'vitest';
import { seriesStoreMetrics } from './series-store.metrics';

it('metrics of the series store are all documented, and no others', () => {
  expect(documentedMetrics('Built-in metrics store, storage')).toEqual(
    Object.values(seriesStoreMetrics).map(toMetricDocRow),
  );
});
