import type { RunningMetrics } from '@tocsin/metrics/main';
import type { AdminApi } from '@tocsin/state/backup/snapshot.controller';
import type { Backend } from '@tocsin/state/instance/backend';
import type { FlagValues } from '../command-line/parse-flags';

/**
 * Returns what a server needs to include the evaluator's state in its snapshots, or null if the admin API is off.
 *
 * `metrics` resolves to the built-in metrics store of this process, or to null if there is none.
 */
export function createAdminApi(
  flags: FlagValues,
  backend: Backend,
  metrics: Promise<RunningMetrics | null> | RunningMetrics | null,
): AdminApi | null {
  if (!flags.isOn('web.enable-admin-api')) return null;
  return {
    async *readEvaluatorState() {
      const { readPushedGroups } = await import('@tocsin/metrics/backup');
      const { readRuleStates } = await import('@tocsin/evaluator/backup');
      yield* readPushedGroups(backend, async () => (await metrics)?.listPushedGroups() ?? []);
      yield* readRuleStates(backend);
    },
  };
}
