import { toMetricDocRow, documentedMetrics } from '@tocsin/common/testing/metrics-doc';
import { describe, expect, it } from 'vitest';
import { THREAD_METRICS } from '../main';

describe('THREAD_METRICS', () => {
  it('are documented in docs/reference/metrics.md', () => {
    expect(documentedMetrics('Built-in metrics store')).toEqual(Object.values(THREAD_METRICS).map(toMetricDocRow));
  });
});
