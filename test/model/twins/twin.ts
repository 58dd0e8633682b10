import { nullLog as log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { HOUR_MS, MINUTE_MS } from '@tocsin/common/time/units';
import { DatasourceServers } from '@tocsin/evaluator/datasource/datasource-servers.client';
import { PrometheusClient } from '@tocsin/evaluator/datasource/prometheus.client';
import { AbandonedGroupsService } from '@tocsin/evaluator/evaluation/scheduling/abandoned-groups.service';
import { GroupSchedulerService } from '@tocsin/evaluator/evaluation/scheduling/group-scheduler.service';
import type { RuleGroupsService } from '@tocsin/evaluator/evaluation/system-alerts/rule-groups.service';
import type { ActiveRules } from '@tocsin/evaluator/rules/active-rules';
import { EvaluatorMetrics } from '@tocsin/evaluator/rules/metrics/evaluator.metrics';
import type { RuleGroup } from '@tocsin/evaluator/rules/rule-group';
import { getLabeling, hashLabeling, LABELING_HASH } from '@tocsin/evaluator/sending/labeling';
import { GroupStatesService } from '@tocsin/evaluator/state/group-states.service';
import { aReplica } from '@tocsin/evaluator/testing/a-replica';
import { aRuleGroup } from '@tocsin/evaluator/testing/a-rule-group';
import { assembleEvaluator } from '@tocsin/evaluator/testing/assemble-evaluator';
import { parseRelabelConfigs } from '@tocsin/evaluator/testing/relabel-configs';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import { ModelRedis } from '../evaluators/model-evaluator';
import { type ModelPrometheus, QUERY_TIMEOUT_MS } from './model-prometheus';
import { ModelReceiver } from './model-receiver';
import { FLAPPING, type Scenario, type Settings, STEADY } from './scenario';

const DEFAULT_OPTIONS = {
  resendDelayMs: MINUTE_MS,
  forOutageToleranceMs: HOUR_MS,
  noDataGraceMs: HOUR_MS,
  maxConcurrentRules: 4,
};

/** What the two twins share. */
interface Surroundings {
  readonly scenario: Scenario;
  readonly clock: Clock;
  readonly prometheus: ModelPrometheus;
  readonly report: (violation: string) => void;
}

interface EvaluatorProcess {
  readonly name: string;
  readonly active: ActiveRules;
  readonly scheduler: GroupSchedulerService;
}

/** A cluster of real evaluators with a shared store and without remote write, and the alerts that it has sent. */
export class Twin {
  readonly receiver: ModelReceiver;
  /** All finished evaluations, in order. */
  readonly evaluations: { readonly group: RuleGroup; readonly atMs: number }[] = [];
  runningEvaluations = 0;
  private readonly processes: EvaluatorProcess[] = [];
  private readonly stores;

  /** `onNoData` is null for the default, and `resolve` for the logic of Prometheus. */
  constructor(
    private readonly world: Surroundings,
    private readonly onNoData: 'resolve' | null,
  ) {
    this.receiver = new ModelReceiver(world.clock, world.report);
    this.stores = new ModelRedis(world.clock).stores;
  }

  /** Starts an evaluator. The process that it replaces gets no more timers, as if it had been killed. */
  async restart(index: number, settings: Settings): Promise<void> {
    const { world, stores, onNoData } = this;
    const name = `evaluator ${index}`;
    const active = this.compile(settings);
    const clock: Clock = {
      nowMs: () => world.clock.nowMs(),
      setTimer: (delayMs, run) =>
        world.clock.setTimer(delayMs, () => this.processes[index]?.active === active && run()),
    };
    const datasource = this.connect(clock);
    const live = () => this.listInstances();
    const { self, order } = aReplica({ name, live, datasource, groups: active.groups, clock });
    const states = new GroupStatesService(stores.states);
    const metrics = new EvaluatorMetrics();
    const options = { ...DEFAULT_OPTIONS, onNoData };
    const queue = stores.evaluations;
    const ports = { datasource, states, queue, sender: this.receiver, destination: { writer: null } };
    const evaluator = assembleEvaluator({ ...ports, instances: { self, live }, active, options, metrics, clock, log });
    const evaluate = evaluator.evaluate.bind(evaluator);
    evaluator.evaluate = async (group, atMs, ...others) => {
      this.runningEvaluations++;
      const outcome = await evaluate(group, atMs, ...others).finally(() => this.runningEvaluations--);
      if (outcome === 'evaluated') this.evaluations.push({ group, atMs });
      return outcome;
    };
    const scheduler = new GroupSchedulerService(queue, order, evaluator, metrics, clock, log);
    this.processes[index] = { name, active, scheduler };
    await this.reload(index, settings);
    const groups = { list: () => active.groups } as RuleGroupsService;
    new AbandonedGroupsService(queue, states, scheduler, groups, clock, log).start();
  }

  async reload(index: number, settings: Settings): Promise<void> {
    const { active, scheduler } = this.processes[index]!;
    Object.assign(active, this.compile(settings));
    this.receiver.isRollingOut = new Set(this.listInstances().map(({ details }) => details[LABELING_HASH])).size > 1;
    await scheduler.apply(active.groups);
  }

  private listInstances() {
    return this.processes.map(({ name, active }) => {
      return { name, address: '', details: { [LABELING_HASH]: hashLabeling(getLabeling(active)) } };
    });
  }

  private connect(clock: Clock): PrometheusClient {
    const limits = { timeoutMs: QUERY_TIMEOUT_MS, maxResponseBytes: Infinity, maxConcurrency: 100 };
    const options = { urls: ['http://prometheus'], http: DEFAULT_HTTP_CONFIG, ...limits };
    const servers = new DatasourceServers(options, { clock, userAgent: 'model', environment: {} });
    Object.assign(servers, { http: { request: this.world.prometheus.connect(clock) } });
    return new PrometheusClient(servers, 50);
  }

  private compile({ rules, region, relabeling }: Settings): ActiveRules {
    const groups = Array.from(
      Map.groupBy(rules, ({ group }) => group),
      ([name, members]) =>
        aRuleGroup({
          name,
          intervalMs: this.world.scenario.intervalMs * (name.startsWith('slow') ? 3 : 1),
          rules: members.map(({ name: alert, forMs, keepFiringForMs }) => {
            return { alert, expr: { ...FLAPPING, ...STEADY }[alert], forMs, keepFiringForMs };
          }),
        }),
    );
    return { groups, external: { labels: { region }, url: '' }, relabelConfigs: parseRelabelConfigs(relabeling) };
  }
}
