import type { Labels } from '@tocsin/labels/label-set';
import type { SampleValue } from '@tocsin/remote-write/write-request';

/** Writes the series of rules: recorded ones, `ALERTS` and `ALERTS_FOR_STATE`. */
export interface SeriesWriter {
  /**
   * Writes a batch. The samples of a rule group are sent in the order they were written. Returns failures instead of
   * throwing.
   *
   * In mode `queued`, it resolves once the samples are durable. In mode `written`, it waits until they can be queried,
   * which later rules of the group may depend on.
   */
  write(batch: SeriesBatch, mode: 'queued' | 'written', signal: AbortSignal): Promise<WriteResult>;
  /**
   * Returns and clears the reason why a remote write target rejected a rule's queued samples. Null if there is none.
   * Writers that report all errors from `write` don't implement this method.
   */
  takeRejection?(groupId: string, ruleId: string): string | null;
}

/** Tells where the series of rules are written. */
export abstract class SeriesDestination {
  /** Null if the series are not stored. A reload may change this. */
  abstract readonly writer: SeriesWriter | null;
}

/** Series of several rules of a group, which are sent together. */
export interface SeriesBatch {
  readonly groupId: string;
  readonly rules: readonly RuleSeries[];
}

/** The samples that one rule produced in one evaluation. */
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

/** The outcome of a write. `delayed` samples are queued but can't be queried yet, and `failed` samples are lost. */
export type WriteResult =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'delayed'; readonly reasons: ReasonsByRule }
  | { readonly kind: 'failed'; readonly reasons: ReasonsByRule };

/** Error messages by rule ID. */
type ReasonsByRule = ReadonlyMap<string, string>;

/** Returns a map that gives the same reason for every rule in a batch. */
export function toReasonsByRule({ rules }: SeriesBatch, reason: string): ReasonsByRule {
  return new Map(rules.map(({ ruleId }) => [ruleId, reason]));
}
