import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { FakeDatasource, vector } from '@tocsin/evaluator/datasource/fake-datasource';
import type { SeriesSample, SeriesWriter } from '@tocsin/evaluator/recording/series-writer';
import { aRuleGroup } from '@tocsin/evaluator/testing/a-rule-group';
import type { HttpResult } from '@tocsin/http/client/http-result';
import { isResolved } from '@tocsin/labels/alert';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { type Random, randomFrom } from '../../support/random';
import { type Flapping, isBrieflyUp, randomFlapping } from '../flapping';
import { settle, withoutTurns } from '../settle';
import {
  GRACE_MS,
  ModelEvaluator,
  ModelRedis,
  type QueryFault,
  type RedisFault,
  type Surroundings,
} from './model-evaluator';
import { ModelNotifier } from './model-notifier';

const [SECOND, MINUTE] = [1_000, 60_000];
const START_MS = Date.UTC(2026, 0, 1);
const END_MS = START_MS + 25 * MINUTE;
const INTERVAL_MS = 10 * SECOND;

const GROUPS = ['A', 'B', 'C'];

/** If `for` of the second rule started anew, its alerts would time out: that takes four minutes. */
const RULES = GROUPS.flatMap((group) => [
  { alert: `Now${group}`, forMs: 0, keepFiringForMs: 0 },
  { alert: `Late${group}`, forMs: 6 * MINUTE, keepFiringForMs: 0 },
  { alert: `Kept${group}`, forMs: 30 * SECOND, keepFiringForMs: 3 * MINUTE },
]);

/** Longest time without an evaluation of a group: the grace period, a command that hangs, a lease, an interval. */
const LONGEST_GAP_MS = GRACE_MS + 15 * SECOND + INTERVAL_MS;
/** How much a fault may delay an alert: the copy of its state may be a minute old. */
const DELAY_MS = MINUTE + LONGEST_GAP_MS;
const TIMEOUT_MS = 4 * MINUTE;

interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A series that is in the result of a rule for some time, and what the notifier knew of its alert. */
interface Problem extends Span {
  readonly rule: (typeof RULES)[number];
  readonly id: string;
  hasFired: boolean;
}

/** Runs evaluators under random faults. Returns what went wrong and the events before; null if nothing did. */
export function checkEvaluators(seed: number): Promise<string | null> {
  return withoutTurns(async () => {
    const trace = new Trace(randomFrom(seed));
    const found = await trace.play();
    if (found === null) return null;
    return [`evaluators failed (reproduce it with TOCSIN_SEED=${seed}): ${found}`, ...trace.events].join('\n');
  });
}

class Trace implements Surroundings {
  readonly clock = new FakeClock(START_MS);
  readonly redis = new ModelRedis(this.clock);
  readonly datasource = new FakeDatasource();
  readonly groups = GROUPS.map((name) => {
    const rules = RULES.filter(({ alert }) => alert.endsWith(name));
    return aRuleGroup({
      name,
      intervalMs: INTERVAL_MS,
      rules: rules.map((rule) => ({ ...rule, expr: rule.alert, on_no_data: 'resolve', on_error: 'resolve' })),
    });
  });
  readonly writer: SeriesWriter | null;
  readonly queryFaults = new Map<number, QueryFault>();
  readonly events: string[] = [];
  private readonly problems: readonly Problem[];
  private readonly evaluators: ModelEvaluator[] = [];
  private readonly faults: Span[] = [];
  /** What is wrong with Redis, by machine. */
  private readonly redisFaults = new Map<number, RedisFault>();
  /** The rhythm of the current Redis fault. Undefined if it is continuous. */
  private flapping: Flapping | undefined;
  private readonly notifier = new ModelNotifier(this.clock);
  /** Notifier 0 always responds. Notifier 1 may be down, or so slow that later messages overtake its requests. */
  private secondNotifier: 'up' | 'down' | 'slow' = 'up';
  private readonly evaluatedAtMs = new Map<string, number>();
  /** The last sample of each series of `ALERTS_FOR_STATE`. */
  private readonly written = new Map<string, SeriesSample>();

  constructor(private readonly random: Random) {
    this.problems = RULES.flatMap((rule) =>
      Array.from({ length: 6 }, (_, at): Problem => {
        const fromMs = random.integer(START_MS, END_MS - 5 * MINUTE);
        const untilMs = fromMs + random.integer(MINUTE, 15 * MINUTE);
        return { rule, id: `${rule.alert} ${at}`, fromMs, untilMs, hasFired: false };
      }),
    );
    this.datasource.answer = (expr, atMs) => this.respond(expr, atMs);
    // Stored series would hide most faults of the states.
    this.writer =
      random.integer(0, 4) > 0 ? null : { write: async (batch) => this.write(batch), takeRejection: () => null };
    this.log(this.writer === null ? 'series are not stored' : 'series are stored');
  }

  async play(): Promise<string | null> {
    const machines = this.random.pick([2, 2, 3]);
    for (let machine = 0; machine < machines; machine++) this.startEvaluator(machine);
    // Between two faults, every evaluator copies the states once.
    for (let atMs = START_MS + 90 * SECOND; atMs < END_MS;) {
      const isQueryFault = this.random.integer(0, 3) === 0;
      atMs = (isQueryFault ? this.planQueryFault(atMs, machines) : this.planFault(atMs, machines)) + 90 * SECOND;
    }
    for (let untilMs = START_MS; untilMs < END_MS; untilMs += SECOND) {
      do await settle();
      while (this.clock.fireNext(untilMs));
      this.clock.set(untilMs);
      await this.consumeJobs();
      const found = this.notifier.violation ?? this.check(untilMs);
      if (found !== null) return `${timeText(untilMs)}: ${found}`;
    }
    return null;
  }

  faultFor(machine: number): RedisFault | null {
    if (isBrieflyUp(this.flapping, this.clock.nowMs())) return null;
    return this.redisFaults.get(machine) ?? null;
  }

  async post(notifier: number, body: string): Promise<HttpResult> {
    const state = notifier === 0 ? 'up' : this.secondNotifier;
    if (state === 'down') return { kind: 'error', code: 'network', message: 'connection refused', isSent: false };
    return this.notifier.post(body, state === 'slow' ? this.random.integer(0, 3 * INTERVAL_MS) : 2);
  }

  log(text: string): void {
    this.events.push(`${timeText(this.clock.nowMs())} ${text}`);
  }

  /** Takes the waiting jobs. One in ten gets a second, late attempt, as after the crash of a worker. */
  private async consumeJobs(): Promise<void> {
    if (!this.notifier.hasRedis) return;
    const messages = [...this.redis.jobs.values()];
    this.redis.jobs.clear();
    for (const message of messages) {
      await this.notifier.consume(message);
      const isRepeated = this.random.integer(0, 9) === 0;
      if (isRepeated) this.clock.setTimer(this.random.integer(0, MINUTE), () => void this.notifier.consume(message));
    }
  }

  private startEvaluator(machine: number): void {
    const evaluator = new ModelEvaluator(this, machine, `evaluator ${machine} of ${timeText(this.clock.nowMs())}`);
    this.evaluators[machine] = evaluator;
    void evaluator.start();
  }

  /** Plans a fault of Redis, of an evaluator, or of both. Returns its end. */
  private planFault(fromMs: number, machines: number): number {
    const { random } = this;
    const at = (atMs: number, text: string, act: () => void): void => {
      this.clock.setTimer(atMs - START_MS, () => (this.log(text), act()));
    };
    const kind = random.pick([null, 'away', 'away', 'away', 'hanging', 'rejecting'] as const);
    const isShort = random.integer(0, 4) === 0;
    const backMs = fromMs + (isShort ? random.integer(0, GRACE_MS) : random.integer(3 * GRACE_MS, 5 * MINUTE));
    const cutOff = random.pick([null, null, null, random.integer(0, machines - 1)]);
    const isEmptied = kind === 'away' && cutOff === null && random.integer(0, 1) === 0;
    const machine = random.integer(0, machines - 1);
    const flapping = random.integer(0, 2) === 0 ? randomFlapping(random) : undefined;
    at(fromMs, `a fault begins, ${flapping ? 'on and off' : 'without breaks'}`, () => (this.flapping = flapping));
    if (isEmptied) at(backMs, 'Redis is emptied', () => this.redis.empty());
    for (let one = 0; kind !== null && one < machines; one++) {
      if (one !== (cutOff ?? one)) continue;
      // An evaluator that starts together with Redis may reach it before the others do.
      const reconnectMs = one === machine || isShort ? 0 : random.integer(0, 8 * SECOND);
      at(fromMs, `Redis is ${kind} for evaluator ${one}`, () => this.redisFaults.set(one, kind));
      at(backMs + reconnectMs, `Redis is back for evaluator ${one}`, () => this.redisFaults.delete(one));
    }
    // Redis may also fail only for the notifiers.
    if (kind === null ? !isShort : cutOff === null) {
      at(fromMs, 'the notifiers lose Redis', () => (this.notifier.hasRedis = false));
      at(backMs + random.integer(0, 8 * SECOND), 'the notifiers have Redis', () => (this.notifier.hasRedis = true));
    }
    const second = random.pick(['up', 'down', 'slow'] as const);
    at(fromMs, `notifier 1 is ${second}`, () => (this.secondNotifier = second));
    const how = random.pick([null, 'killed', 'killed', 'killed', 'paused'] as const);
    const downMs = random.pick([fromMs, fromMs, random.integer(fromMs, backMs)]);
    // A new evaluator on an empty Redis has no state, unless others were in outage mode or saved their states again.
    const upMs =
      isEmptied && isShort
        ? backMs + 30 * SECOND
        : random.pick([backMs, backMs, random.integer(downMs, backMs + MINUTE)]);
    if (how !== null) {
      at(downMs, `evaluator ${machine} is ${how}`, () => this.evaluators[machine]?.pause());
      at(upMs, `evaluator ${machine} runs again`, () => {
        if (how === 'killed') this.startEvaluator(machine);
        else this.evaluators[machine]?.resume();
      });
    }
    const untilMs = Math.max(backMs, upMs);
    this.faults.push({ fromMs, untilMs: untilMs + LONGEST_GAP_MS });
    return untilMs;
  }

  /** Plans that the queries of some evaluators, but never all, fail or hang. Returns the end of the fault. */
  private planQueryFault(fromMs: number, machines: number): number {
    const { random, clock } = this;
    const untilMs = fromMs + random.integer(MINUTE, 6 * MINUTE);
    const healthy = random.integer(0, machines - 1);
    for (let count = random.integer(1, machines - 1); count > 0; count--) {
      const machine = (healthy + count) % machines;
      const fault = random.pick(['fail', 'hang'] as const);
      const isRestarted = random.integer(0, 3) === 0;
      clock.setTimer(fromMs - START_MS, () => {
        this.log(`the queries of evaluator ${machine} ${fault} until ${timeText(untilMs)}`);
        this.queryFaults.set(machine, fault);
        if (!isRestarted) return;
        this.log(`evaluator ${machine} restarts`);
        this.evaluators[machine]?.pause();
        this.startEvaluator(machine);
      });
    }
    clock.setTimer(untilMs - START_MS, () => this.queryFaults.clear());
    // Only the handoff may delay alerts. The rest of the fault, and its end, must go unnoticed.
    this.faults.push({ fromMs, untilMs: fromMs + LONGEST_GAP_MS });
    return untilMs;
  }

  private respond(expr: string, atMs: number) {
    if (expr.includes('ALERTS_FOR_STATE')) {
      const samples = [...this.written.values()].filter(({ labels }) => expr.includes(labels['alertname'] ?? ''));
      const live = samples.flatMap(({ value, ...rest }) => (typeof value === 'number' ? [{ ...rest, value }] : []));
      if (!expr.includes('timestamp')) return vector(...live);
      const times = new Map(
        live.toSorted((a, b) => a.atMs - b.atMs).map((one) => [one.labels['alertname'] ?? '', one.atMs]),
      );
      return vector(
        ...Array.from(times, ([alertname, writtenAtMs]) => ({ labels: { alertname }, value: writtenAtMs / SECOND })),
      );
    }
    this.evaluatedAtMs.set(expr, this.clock.nowMs());
    const found = this.problems.filter(
      ({ rule, fromMs, untilMs }) => rule.alert === expr && fromMs <= atMs && atMs < untilMs,
    );
    return vector(...found.map(({ id }) => ({ id })));
  }

  /** As in Prometheus, the first sample for a time counts. */
  private write({ rules }: Parameters<SeriesWriter['write']>[0]): { kind: 'accepted' } {
    for (const sample of rules.flatMap(({ samples }) => samples)) {
      const series = formatLabelSet(sample.labels);
      const isNew = sample.atMs > (this.written.get(series)?.atMs ?? 0);
      if (isNew && sample.labels['__name__'] === 'ALERTS_FOR_STATE') this.written.set(series, sample);
    }
    return { kind: 'accepted' };
  }

  private check(nowMs: number): string | null {
    for (const { alert } of RULES) {
      if (nowMs - (this.evaluatedAtMs.get(alert) ?? START_MS) > LONGEST_GAP_MS) return `${alert} is not evaluated`;
    }
    for (const problem of this.problems) {
      const found = this.checkAlert(problem, nowMs);
      if (found !== null) return `${problem.id} (${timeText(problem.fromMs)} to ${timeText(problem.untilMs)}) ${found}`;
    }
    return null;
  }

  private checkAlert(problem: Problem, nowMs: number): string | null {
    const { rule, fromMs, untilMs } = problem;
    const alert = this.notifier.alerts.get(problem.id);
    const isFiring = alert !== undefined && !isResolved(alert, nowMs);
    problem.hasFired ||= isFiring;
    const faultsSince = (sinceMs: number) =>
      this.faults.filter((one) => one.untilMs > sinceMs && one.fromMs < nowMs).length;
    const lateMs = (sinceMs: number): number => 2 * INTERVAL_MS + faultsSince(sinceMs) * DELAY_MS;
    if (isFiring) {
      if (nowMs < fromMs + rule.forMs) return 'fires too early';
      // If its evaluator died just after it fired, the others may not know it.
      const timeoutMs = faultsSince(untilMs - DELAY_MS) > 0 ? TIMEOUT_MS : 0;
      return nowMs > untilMs + rule.keepFiringForMs + lateMs(untilMs) + timeoutMs ? 'does not resolve' : null;
    }
    if (!problem.hasFired)
      return nowMs < untilMs && nowMs > fromMs + rule.forMs + lateMs(fromMs) ? 'does not fire' : null;
    // The same goes for `keep_firing_for`.
    const isKnown = faultsSince(untilMs - DELAY_MS) === 0 || untilMs - fromMs > rule.forMs + DELAY_MS;
    return nowMs < untilMs + (isKnown ? rule.keepFiringForMs : 0) ? 'has resolved wrongly' : null;
  }
}

function timeText(atMs: number): string {
  return new Date(atMs).toISOString().slice(14, 23);
}
