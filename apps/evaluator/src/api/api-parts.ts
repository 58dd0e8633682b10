import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import type { MetricsSource } from '@tocsin/promql-engine/metrics-source';
import type { OpenDatasource } from '../datasource/open-datasource.client';
import type { EvaluationHistory } from '../evaluation/evaluation-history';
import type { RuleGroup } from '../rules/rule-group';
import type { KnownAlertmanagers } from '../sending/alertmanager-alert.sender';
import type { GroupStatesService } from '../state/group-states.service';
import type { SentLabels } from './rule-view';
import type { TryRuleClient } from './try-rule.client';

export const API_PARTS = Symbol('ApiParts');

/** Data and services that the API uses. */
export interface ApiParts {
  readonly build: BuildInfo;
  readonly hostname: string;
  /** Working directory of the process. */
  readonly folder: string;
  readonly startedAtMs: number;
  /** By name, without secrets. */
  readonly flags: Readonly<Record<string, string>>;
  readonly datasource: ApiDatasource | null;
  /** The built-in metrics source; null: off. */
  readonly metricsSource: MetricsSource | null;
  /** URL of a notifier's web page without trailing slash; null: unknown. */
  readonly webPageUrl: string | null;
  readonly states: GroupStatesService;
  readonly history: EvaluationHistory;
  /** As of the last reload, like the following ones. */
  groups(): readonly RuleGroup[];
  /** The configuration file without secrets. */
  config(): string;
  /** Result of the last reload; `atMs`: time of the last successful one. */
  lastReload(): { readonly ok: boolean; readonly atMs: number };
  alertmanagers(): KnownAlertmanagers;
  readonly sentLabels: SentLabels;
  /** Since when this evaluator works without Redis. Null: it does not. */
  aloneSinceMs(): number | null;
  nowMs(): number;
}

export type ApiDatasource = OpenDatasource & {
  /** URL without credentials and parameters. */
  readonly displayUrl: string;
  readonly ruleEvaluation: Pick<TryRuleClient, 'tryRule'>;
  /** External URL without trailing slash; null if there is none. */
  readonly publicUrl: string | null;
  /** Whether the evaluator forwards queries to it. */
  readonly servesQueries: boolean;
};
