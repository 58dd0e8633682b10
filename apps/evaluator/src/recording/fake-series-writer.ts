import { sortedNames } from '@tocsin/labels/label-set';
import { toReasonsByRule, type SeriesBatch, type SeriesWriter, type WriteResult } from './series-writer';

/** Records batches and returns what the test sets. */
export class FakeSeriesWriter implements SeriesWriter {
  readonly batches: (SeriesBatch & { readonly mode: 'queued' | 'written' })[] = [];
  readonly rejections = new Map<string, string>();
  result: WriteResult = { kind: 'accepted' };
  /** Rejects all samples with this reason: immediately in mode `written`, and later in mode `queued`. */
  rejectAllWith: string | null = null;

  async write(batch: SeriesBatch, mode: 'queued' | 'written', _signal: AbortSignal): Promise<WriteResult> {
    if (this.rejectAllWith !== null) {
      if (mode === 'written') return { kind: 'failed', reasons: toReasonsByRule(batch, this.rejectAllWith) };
      for (const { ruleId } of batch.rules) this.rejections.set(ruleId, this.rejectAllWith);
      return { kind: 'accepted' };
    }
    if (this.result.kind !== 'failed') this.batches.push({ ...batch, mode });
    return this.result;
  }

  takeRejection(_groupId: string, ruleId: string): string | null {
    const rejection = this.rejections.get(ruleId) ?? null;
    this.rejections.delete(ruleId);
    return rejection;
  }

  /** `<s> name{label=value, …} value` of everything written, in order. */
  get written(): string[] {
    const samples = this.batches.flatMap(({ rules }) => rules.flatMap((rule) => rule.samples));
    return samples.map(({ labels, value, atMs }) => {
      const names = sortedNames(labels).filter((name) => name !== '__name__');
      const pairs = names.map((name) => `${name}=${labels[name] ?? ''}`).join(', ');
      return `${atMs / 1000}s ${labels['__name__'] ?? ''}{${pairs}} ${value}`;
    });
  }
}
