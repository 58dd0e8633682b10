import type { MetricsStore, RuleSample } from '@tocsin/promql-engine/metrics-store';
import {
  type SeriesBatch,
  type SeriesSample,
  type SeriesWriter,
  toReasonsByRule,
  type WriteResult,
} from './series-writer';

/** Writes series to the built-in metrics store. They can be queried as soon as `write` resolves. */
export class BuiltInSeriesWriter implements SeriesWriter {
  constructor(private readonly source: Pick<MetricsStore, 'write'>) {}

  async write(batch: SeriesBatch): Promise<WriteResult> {
    const samples = batch.rules.flatMap((rule) => rule.samples.filter(isNumber));
    const written = await this.source.write(samples);
    if (written.kind === 'unavailable')
      return {
        kind: 'failed',
        reasons: toReasonsByRule(batch, `built-in metrics store unavailable: ${written.reason}`),
      };
    if (written.value.size === 0) return { kind: 'accepted' };
    const ruleIds = batch.rules.flatMap((rule) => rule.samples.filter(isNumber).map(() => rule.ruleId));
    const reasons = Array.from(
      written.value,
      ([at, reason]) => [ruleIds[at]!, `series not stored: ${reason}`] as const,
    );
    return { kind: 'failed', reasons: new Map(reasons) };
  }
}

/** Narrows the type. Rule results from the built-in metrics store never contain native histograms. */
function isNumber(sample: SeriesSample): sample is RuleSample {
  return typeof sample.value !== 'object';
}
