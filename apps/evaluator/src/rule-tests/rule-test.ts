import type { Labels } from '@tocsin/labels/label-set';
import type { External } from '../rules/rule-template';

/** A file for `tocsin test rules`. */
export interface RuleTestFile {
  /** Patterns, relative to the file. */
  readonly ruleFiles: readonly string[];
  /** Replaces the interval of every group. */
  readonly intervalMs: number;
  /** Names of groups in the order of their evaluation. Others are evaluated with the first one. */
  readonly groupOrder: readonly string[];
  /** Whether the last digit of a value may differ. */
  readonly isFuzzy: boolean;
  /** Path of the notifier's configuration, relative to the file. Null: none. */
  readonly alertmanagerConfig: string | null;
  readonly tests: readonly RuleTest[];
}

export interface RuleTest {
  /** '' if it has none. */
  readonly name: string;
  /** Its name, or its place in the file. */
  readonly title: string;
  /** Distance of the values in `inputs`. */
  readonly sampleIntervalMs: number;
  /** The first evaluation, epoch ms. All other times of the test count from here. */
  readonly startMs: number;
  readonly inputs: readonly { readonly series: string; readonly values: string }[];
  readonly alerts: readonly AlertTest[];
  readonly expressions: readonly ExpressionTest[];
  readonly notifications: readonly NotificationTest[];
  readonly external: External;
}

export interface AlertTest {
  readonly evalTimeMs: number;
  readonly alertname: string;
  /** All alerts with this name that fire. */
  readonly expected: readonly AlertTexts[];
}

export interface AlertTexts {
  readonly labels: Labels;
  readonly annotations: Labels;
}

export interface ExpressionTest {
  readonly evalTimeMs: number;
  readonly expression: string;
  readonly expected: readonly { readonly labels: string; readonly value: number; readonly histogram: string }[];
}

/** What a receiver is notified of at a time. Without alerts: that it is not notified. */
export interface NotificationTest {
  readonly evalTimeMs: number;
  readonly receiver: string;
  /** Some labels of each alert. */
  readonly firing: readonly Labels[];
  readonly resolved: readonly Labels[];
  /** A regular expression. Null: any text. */
  readonly textPattern: string | null;
}

/** The last time that a test looks at, ms since its start. */
export function lastEvalTime({ alerts, expressions, notifications }: RuleTest): number {
  return Math.max(0, ...[...alerts, ...expressions, ...notifications].map(({ evalTimeMs }) => evalTimeMs));
}
