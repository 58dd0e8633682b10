import { toMetricDocRow, documentedMetrics } from '@tocsin/common/testing/metrics-doc';
import { describe, expect, it } from 'vitest';
import { pushingMetrics } from './pushing.metrics';

describe('metrics of pushes', () => {
  it('are documented in docs/reference/metrics.md', () => {
    expect(documentedMetrics('Built-in metrics store, pushed metrics')).toEqual(
      Object.values(pushingMetrics).map(toMetricDocRow),
    );
  });
});
