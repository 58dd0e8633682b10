import type { Matcher } from '@tocsin/labels/matchers/matcher';

/** Inhibits alerts that match `target` while an alert that matches `source` fires and has the same values of the labels in
 *  `equal` (an absent label counts as ''). Source: Alertmanager configuration, `inhibit_rule`. */
export interface InhibitRule {
  /** '' for none. */
  readonly name: string;
  /** Empty: matches all alerts. */
  readonly source: readonly Matcher[];
  readonly target: readonly Matcher[];
  readonly equal: readonly string[];
}
