import type * as api from '@tocsin/api/rules';
import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import { machineClock } from '@tocsin/common/time/clock';
import type { CallMain } from '@tocsin/common/worker/messages.client';
import { serveTasks } from '@tocsin/common/worker/serve.processor';
import type { Datasource, DatasourceResult } from '../datasource/datasource';
import { TryRuleService } from '../evaluation/try-rule.service';
import type { External } from '../rules/rule-template';
import { triedRuleView } from './tried-rule-view';

export interface TryRuleTask {
  /** A rule as in a rule file. */
  readonly entry: unknown;
  readonly atMs: number;
  readonly external: External;
  readonly build: BuildInfo;
}

export type TryRuleAnswer =
  { readonly kind: 'invalid'; readonly error: string } | { readonly kind: 'tried'; readonly rule: api.TriedRule };

const tasks = { tryRule };

/** What the evaluator runs in another thread for clients of its API. */
export type TryRuleTasks = typeof tasks;

serveTasks(tasks);

async function tryRule({ entry, atMs, external, build }: TryRuleTask, call: CallMain): Promise<TryRuleAnswer> {
  // The main thread has the connections and credentials.
  const datasource: Datasource = {
    query: async (expr, queryAtMs) => (await call('query', expr, queryAtMs)) as DatasourceResult,
    close: async () => {},
  };
  const service = new TryRuleService(datasource, () => external, machineClock, build);
  const tried = await service.tryRule(entry, atMs, new AbortController().signal);
  return tried.kind === 'invalid' ? tried : { kind: 'tried', rule: triedRuleView(tried, atMs) };
}
