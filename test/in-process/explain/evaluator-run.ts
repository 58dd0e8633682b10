import type { TargetsHealth } from '@tocsin/api/health';
import { type RunningEvaluator, startEvaluator } from '@tocsin/evaluator/main';
import { DEFAULT_OPTIONS } from '@tocsin/notifier/app/testing/default-options';
import type { KnownEvaluator } from '@tocsin/notifier/evaluator-api/evaluator.client';
import type { MetricsStore } from '@tocsin/promql-engine/metrics-store';
import type { DiskStore } from '@tocsin/state/disk/disk-store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import type { Started } from '../../support/started';
import { NotifierRun } from '../support/notifier-run';
import { configOf, type SituationConfig } from './situation';

/** What the expression of `rules.yml` returns. */
export type Metrics = 'disk is full' | 'disk is not full' | 'datasource unavailable';

const RULE_FILE = 'test/in-process/explain/rules.yml';

/** A notifier and an evaluator in one process and in simulated time, as in `tocsin standalone`. */
export class EvaluatorRun {
  metrics: Metrics = 'disk is not full';
  /** The warnings that come with each result. */
  warnings: string[] = [];
  /** The state of the scrape targets. Null if there are none. */
  targets: TargetsHealth | null = null;
  /** How the notifier reaches the evaluator. */
  reach: 'in this process' | 'not configured' | 'unavailable' = 'in this process';
  private evaluator: RunningEvaluator | null = null;

  private constructor(readonly notifier: NotifierRun) {}

  /** `config`: of the notifier. `configFile`: of the evaluator. */
  static async start(
    started: Started,
    config: SituationConfig | ((url: string) => string) = {},
    ruleFile = RULE_FILE,
    configFile: string | null = null,
  ): Promise<EvaluatorRun> {
    const evaluator = (): KnownEvaluator => {
      if (run.reach === 'in this process') return { get: (path) => run.askEvaluator(path) };
      return run.reach === 'unavailable' ? ['http://127.0.0.1:1'] : null;
    };
    const notifier = await NotifierRun.start(started, typeof config === 'function' ? config : configOf(config), {
      evaluator,
    });
    const run = new EvaluatorRun(notifier);
    const { clock } = notifier.notifier;
    const { listen, build, hostname, log } = DEFAULT_OPTIONS;
    const store = new MemoryStore() as unknown as DiskStore;
    const starting = startEvaluator({
      configFile,
      ruleFiles: [ruleFile],
      ruleTemplates: [],
      onNoData: null,
      noDataGraceMs: 3_600_000,
      maxConcurrentRules: 0,
      addsGroupLabel: false,
      ruleLanguage: 'promql',
      datasource: null,
      metricsStore: run.source(),
      datasourcePublicUrl: null,
      rulesPerQuery: 1,
      servesQueries: true,
      flags: {},
      notifierUrls: [],
      notifierQueue: 'auto',
      remoteWriteUrls: [],
      resendDelayMs: 60_000,
      forOutageToleranceMs: 3_600_000,
      listen,
      externalUrl: undefined,
      webConfigFile: null,
      build,
      hostname,
      instance: 'one',
      backend: { kind: 'embedded', clock, store, close: async () => {} },
      log,
      notifier: notifier.notifier,
    });
    run.evaluator = await started.add(starting);
    return run;
  }

  async reload(): Promise<void> {
    await this.evaluator?.reload();
  }

  private async askEvaluator(path: string): Promise<{ status: number; body: string }> {
    if (this.evaluator === null) throw new Error('the evaluator does not run');
    return this.evaluator.get(path);
  }

  private source(): MetricsStore {
    return {
      completeSinceMs: 0,
      retentionMs: Infinity,
      lookbackMs: 300_000,
      lateMs: 0,
      scrapeFailures: async () => [],
      summarizeTargets: async () => this.targets,
      configText: '',
      queryAll: async (expressions, atMs) => {
        if (this.metrics === 'datasource unavailable') return { kind: 'unavailable', reason: 'connection refused' };
        const resultOf = (expression: string) => {
          const isFound = this.metrics === 'disk is full' && expression.includes('disk');
          const labels = isFound ? [{ instance: 'db1' }] : [];
          const values = new Float64Array(labels.length).fill(0.05);
          const value = { type: 'vector' as const, timeMs: atMs, labels, values };
          return { ok: true as const, value, annotations: { warnings: this.warnings, infos: [] } };
        };
        return {
          kind: 'done',
          value: expressions.map((one) => ({ result: resultOf(one), durationMs: 1, isPartial: false })),
        };
      },
      write: async () => ({ kind: 'done', value: new Map() }),
      // The queries of `explain`: no target is down, and the disk has space.
      handle: async (request) => {
        const result =
          JSON.stringify(request).includes('topk%283') || JSON.stringify(request).includes('query_range')
            ? []
            : [{ metric: {}, value: [0, '0.4'] }];
        const body = JSON.stringify({ status: 'success', data: { resultType: 'vector', result } });
        return { status: 200, headers: { 'content-type': 'application/json' }, body };
      },
      reload: async () => null,
      metrics: async () => '',
    };
  }
}
