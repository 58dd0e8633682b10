// Draws the rules, series, faults, and edits that both twins get. Times are ms since `START_MS`.
import { MINUTE_MS } from '@tocsin/common/time/units';
import { type Random, randomFrom } from '../../support/random';

export const START_MS = Date.UTC(2026, 0, 1);
export const LENGTH_MS = 40 * MINUTE_MS;

/** The expressions by alert name. The targets of these series are always healthy, but their values flap. */
export const FLAPPING = {
  Gauge: 'memory > 80',
  Average: 'avg_over_time(memory[2m]) > 75',
  Rate: 'rate(errors_total[2m]) > 0.6',
  Join: 'memory > 80 and on (instance) errors_total > 0',
  Sum: 'sum by (job) (memory) > 220',
  Vanishing: 'waiting > 0',
  // This series has no `up`, and its alert can end between two samples, when an old one leaves the range.
  Pushed: 'avg_over_time(queue[5m15s]) > 78',
};

/** These problems never end, but the scenario's `outage` can take their data away. */
export const STEADY = { Disk: 'disk > 80', AllDisks: 'sum by (job) (disk) > 150' };

export type AlertName = keyof typeof FLAPPING | keyof typeof STEADY;

export interface RuleSettings {
  readonly name: AlertName;
  readonly group: string;
  readonly forMs: number;
  readonly keepFiringForMs: number;
}

/** The host whose alerts a relabeling rule may drop. */
export const DROPPED_HOST = 'c';

const RELABEL_CONFIGS = [
  '[]',
  '[{ target_label: team, replacement: "of-$1", source_labels: [job] }]',
  '[{ action: labeldrop, regex: region }]',
  `[{ action: drop, source_labels: [instance], regex: ${DROPPED_HOST} }]`,
];

/** What the configuration files say. A group whose name begins with `slow` has three times the usual interval. */
export interface Settings {
  readonly rules: readonly RuleSettings[];
  readonly region: string;
  readonly relabeling: string;
}

/** A new configuration, or a restart with the same one. */
export interface Edit {
  readonly atMs: number;
  readonly settings: Settings;
  readonly by: 'reload' | 'restart';
  /** How much later the second evaluator gets it. */
  readonly rolloutMs: number;
}

export interface Scenario {
  readonly seed: number;
  readonly evaluators: number;
  readonly intervalMs: number;
  readonly scrapeMs: number;
  /** How long each query takes. */
  readonly queryMs: number;
  /** What the datasource does with the queries that aren't a rule's own. */
  readonly checks: 'work' | 'fail' | 'hang' | 'fail at times';
  /** The status with which it rejects a regular expression on metric names. Null if it accepts that. */
  readonly searchStatus: number | null;
  /** From `atMs` on, the host of a steady alert is dead, or the store with that host's history is lost. */
  readonly outage: { readonly of: 'host' | 'agent' | 'store'; readonly atMs: number } | null;
  readonly settings: Settings;
  readonly edits: readonly Edit[];
}

export function chance(random: Random, probability: number): boolean {
  return random.integer(0, 999) < 1_000 * probability;
}

export function drawScenario(seed: number): Scenario {
  const random = randomFrom(seed);
  const flapping = (Object.keys(FLAPPING) as AlertName[]).filter((name) => name === 'Gauge' || chance(random, 0.4));
  const rules = [...flapping, ...(Object.keys(STEADY) as AlertName[])].map((name) => ({
    name,
    group: random.pick(['one', 'two']),
    forMs: random.pick([0, 1, 2, 5]) * MINUTE_MS,
    keepFiringForMs: random.pick([0, 0, 0, 1, 3]) * MINUTE_MS,
  }));
  const settings = { rules, region: 'east', relabeling: random.pick(RELABEL_CONFIGS) };
  const checks = random.pick(['work', 'work', 'work', 'fail', 'hang', 'fail at times'] as const);
  const outage = { of: random.pick(['host', 'agent', 'store'] as const), atMs: 25 * MINUTE_MS };
  const intervalMs = random.pick([15_000, 30_000, 60_000]);
  return {
    seed,
    evaluators: random.pick([1, 2]),
    intervalMs,
    scrapeMs: random.pick([15_000, 30_000]),
    queryMs: random.pick([0, 100, 400, 1_500, intervalMs / 12]),
    checks,
    searchStatus: random.pick([null, null, 400, 501]),
    outage: checks === 'work' && chance(random, 0.5) ? outage : null,
    settings,
    edits: drawEdits(random, settings),
  };
}

function drawEdits(random: Random, first: Settings): Edit[] {
  const edits: Edit[] = [];
  let settings = first;
  for (
    let atMs = 6 * MINUTE_MS;
    atMs < LENGTH_MS - 10 * MINUTE_MS;
    atMs += random.integer(4 * MINUTE_MS, 12 * MINUTE_MS)
  ) {
    const rules = chance(random, 0.7) ? editRules(random, settings.rules, edits.length) : settings.rules;
    // During a slow rollout of rules, two groups would evaluate the same rule, as two Prometheus servers would.
    const rolloutMs = rules === settings.rules ? random.pick([0, 30_000, 6 * MINUTE_MS]) : 0;
    const region = chance(random, 0.3) ? random.pick(['east', 'west', 'north']) : settings.region;
    settings = { rules, region, relabeling: chance(random, 0.3) ? random.pick(RELABEL_CONFIGS) : settings.relabeling };
    edits.push({ atMs, settings, by: random.pick(['reload', 'restart'] as const), rolloutMs });
    atMs += rolloutMs;
  }
  return edits;
}

function editRules(random: Random, rules: readonly RuleSettings[], count: number): readonly RuleSettings[] {
  const edited = random.pick(rules);
  const group = random.pick(['one', 'two', `new ${count}`, `slow ${count}`]);
  switch (random.pick(['for', 'move', 'rename', 'remove'] as const)) {
    case 'for':
      return rules.map((rule) => ({ ...rule, forMs: random.pick([0, 2, 30]) * MINUTE_MS }));
    case 'move':
      return rules.map((rule) => (rule === edited ? { ...rule, group } : rule));
    case 'rename':
      return rules.map((rule) => (rule.group === edited.group ? { ...rule, group } : rule));
    case 'remove':
      return rules.filter((rule) => rule !== edited || rule.name === 'Gauge');
  }
}
