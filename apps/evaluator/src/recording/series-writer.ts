import type { Labels } from '@tocsin/labels/label-set';
import type { SampleValue } from '@tocsin/remote-write/write-request';

/** Writes the series of rules: recorded ones, `ALERTS` and `ALERTS_FOR_STATE`. */
export interface SeriesWriter {
  /**
   * `queued`: resolves when the samples are durable. Samples of a rule group are sent in the order of writing.
   * `written`: resolves when the samples can be queried, as later rules of the group need it. Failures are results, not
   * exceptions.
   */
  write(batch: SeriesBatch, mode: 'queued' | 'written', signal: AbortSignal): Promise<WriteResult>;
  /** Why queued samples of this rule were rejected later. Returns it once, then null. Absent: `write` reports all. */
  takeRejection?(groupId: string, ruleId: string): string | null;
}

/** Series of several rules of a group, which are sent together. */
export interface SeriesBatch {
  readonly groupId: string;
  readonly rules: readonly RuleSeries[];
}

export interface RuleSeries {
  readonly ruleId: string;
  readonly samples: readonly SeriesSample[];
}

export interface SeriesSample {
  /** Including `__name__`. */
  readonly labels: Labels;
  readonly value: SampleValue;
  readonly atMs: number;
}

/** `delayed`: queued, but not yet written; only with mode `written`. `failed`: samples of these rules were rejected or
 *  not stored, and are lost. */
export type WriteResult =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'delayed'; readonly reasons: ReasonsByRule }
  | { readonly kind: 'failed'; readonly reasons: ReasonsByRule };

/** By rule id. */
export type ReasonsByRule = ReadonlyMap<string, string>;

/** The same reason for all rules of a batch. */
export function reasonForAll({ rules }: SeriesBatch, reason: string): ReasonsByRule {
  return new Map(rules.map(({ ruleId }) => [ruleId, reason]));
}
