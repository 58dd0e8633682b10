import type { Labels } from '@tocsin/labels/label-set';
import type { AlertTexts } from './rule-test';

/** Why a test failed. `evalTimeMs` counts from the start of the test. */
export type RuleTestFailure =
  /** The test cannot run. */
  | { readonly kind: 'invalid'; readonly reason: string }
  /** A rule failed at `atMs`, epoch ms. */
  | { readonly kind: 'rule'; readonly rule: string; readonly atMs: number; readonly reason: string }
  | ({ readonly kind: 'alerts'; readonly alertname: string; readonly evalTimeMs: number } & AlertDifference & {
        readonly reasons: readonly MissingAlertReason[];
      })
  | {
      readonly kind: 'expression-failed';
      readonly expression: string;
      readonly evalTimeMs: number;
      readonly reason: string;
    }
  | ({ readonly kind: 'samples'; readonly expression: string; readonly evalTimeMs: number } & SampleDifference);

/** All alerts, sorted by their labels. */
export interface AlertDifference {
  readonly expected: readonly AlertTexts[];
  readonly actual: readonly AlertTexts[];
  /** The differences: an expected alert beside the most similar one that fires. */
  readonly pairs: readonly AlertPair[];
}

export type AlertPair =
  | { readonly expected: AlertTexts; readonly actual: AlertTexts }
  | { readonly expected: AlertTexts; readonly actual: null }
  | { readonly expected: null; readonly actual: AlertTexts };

/** All samples, sorted by their labels. */
export interface SampleDifference {
  readonly expected: readonly ComparedSample[];
  readonly actual: readonly ComparedSample[];
}

export interface ComparedSample {
  readonly labels: Labels;
  readonly value: number;
}

/** Why an expected alert does not fire, for one of the rules with its name. */
export interface MissingAlertReason {
  readonly alert: Labels;
  /** Since when the alert is pending, and `for` of its rule; null: it is not pending. */
  readonly pending: { readonly sinceMs: number; readonly forMs: number } | null;
  /** Times of the values in `conditions`, ms since the start of the test. */
  readonly timesMs: readonly number[];
  readonly conditions: readonly ConditionHistory[];
}

/** A condition of the rule's expression, and the values it was compared with. */
export interface ConditionHistory {
  /** Such as `disk_free < 10`. */
  readonly text: string;
  /** What is compared, by labels. Null: no value at that time. */
  readonly series: readonly { readonly labels: Labels; readonly values: readonly (number | null)[] }[];
}
