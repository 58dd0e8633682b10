import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { sleep } from '@tocsin/common/time/clock';
import type { Datasource } from '@tocsin/evaluator/datasource/datasource';
import { SeriesDatasource } from '@tocsin/evaluator/datasource/series-datasource.client';
import { aRuleGroup } from '@tocsin/evaluator/testing/a-rule-group';
import { anEvaluator } from '@tocsin/evaluator/testing/an-evaluator';
import { memoryStore } from '@tocsin/evaluator/testing/memory-store';
import { loadSeries } from '@tocsin/evaluator/testing/play-series';
import { isResolved } from '@tocsin/labels/alert';
import { describe, expect, it } from 'vitest';
import { settle } from '../settle';
import { ModelNotifier } from './model-notifier';

const [SECOND, MINUTE] = [1_000, 60_000];
const NEVER = new AbortController().signal;
const EXPR = 'mem > 80';

interface Scenario {
  /** The values of the rule's series and of its target's `up`, one for each minute. */
  readonly mem: string;
  readonly up: string;
  readonly intervalMs: number;
  /** How long the second evaluator's queries take, other than the rule's own. */
  readonly checkQueryMs: number;
  /** Until then, those queries take no time. Default 0. */
  readonly slowFromMs?: number;
  /** When the first evaluator dies. By default, it dies right after it has sent "resolved". */
  readonly diesAtMs?: number;
}

/**
 * Lets an evaluator die between sending alerts and saving their state, and another one repeat that evaluation.
 * Returns the changes of the alert in the messages, which is what Alertmanager would see, and in Tocsin's notifier.
 */
async function play({ mem, up, intervalMs, checkQueryMs, slowFromMs = 0, diesAtMs }: Scenario) {
  const clock = new FakeClock(0);
  const series = loadSeries([`mem{job="node",instance="a"} ${mem}`, `up{job="node",instance="a"} ${up}`]);
  const fast: Datasource = new SeriesDatasource(series.all);
  const slow: Datasource = {
    query: async (expr, atMs, signal) => {
      if (expr !== EXPR && atMs >= slowFromMs) await sleep(clock, checkQueryMs);
      return fast.query(expr, atMs, signal);
    },
  };
  const group = aRuleGroup({ intervalMs, rules: [{ expr: EXPR, labels: { id: 'a' } }] });
  // With this delay, a resend is due at every evaluation.
  const parts = { clock, disk: memoryStore(), resendDelayMs: 1, onNoData: null, groups: () => [group] };
  const first = anEvaluator({ ...parts, datasource: fast });
  const { sender } = first;
  let second: typeof first | undefined;

  let hasDied = false;
  const save = first.states.save.bind(first.states);
  first.states.save = (...args) => {
    const hasSentResolved = sender.sent.some((text) => text.endsWith('resolved'));
    hasDied = diesAtMs === undefined ? hasSentResolved : clock.nowMs() >= diesAtMs;
    return hasDied ? Promise.reject(new Error('killed')) : save(...args);
  };
  const evaluate = async (atMs: number): Promise<void> => {
    if (!hasDied) await first.service.evaluate(group, atMs, NEVER);
    if (!hasDied) return;
    // An evaluator reads the disk when it starts.
    second ??= anEvaluator({ ...parts, datasource: slow, sender });
    await second.service.evaluate(group, atMs, NEVER);
  };
  const passUntil = async (untilMs: number): Promise<void> => {
    do await settle();
    while (clock.fireNext(untilMs));
    clock.set(untilMs);
  };

  const notifier = new ModelNotifier(clock);
  const changes = { sent: [] as string[], known: [] as string[] };
  const record = (states: string[], isOver: boolean): void => {
    const state = isOver ? 'resolved' : 'firing';
    if (states.at(-1) !== state) states.push(state);
  };
  const recordKnown = () => record(changes.known, isResolved(notifier.alerts.get('a')!, clock.nowMs()));
  for (let atMs = 0; atMs < 40 * MINUTE; atMs += intervalMs) {
    await Promise.all([evaluate(atMs), passUntil(atMs + 2 * SECOND)]);
    if (atMs > 0) recordKnown();
    for (const message of sender.messages.splice(0)) {
      for (const { endsAtMs } of message.alerts) record(changes.sent, endsAtMs <= message.slotMs);
      await notifier.consume(message);
      recordKnown();
    }
    await passUntil(atMs + intervalMs);
  }
  expect(hasDied).toBe(true);
  return changes;
}

describe.each([30 * SECOND, MINUTE, 5 * MINUTE])('after a crash, with an interval of %i ms,', (intervalMs) => {
  const ONCE = ['firing', 'resolved'];
  const ENDS = { mem: '90x9 70x40', up: '1x50', intervalMs };

  it.each([
    ['had data', ENDS],
    ['had no data before', { ...ENDS, mem: '90x4 stale _x9 70x40', up: '1x4 0x9 1x40' }],
  ])('a resolved alert that %s is not sent as firing during a slow check', async (_, scenario) => {
    expect(await play({ ...scenario, checkQueryMs: 2 * SECOND })).toEqual({ sent: ONCE, known: ONCE });
  });

  it('a resolved alert stays resolved in the notifier even if the check hangs', async () => {
    const { known } = await play({ ...ENDS, checkQueryMs: Infinity });
    expect(known).toEqual(ONCE);
  });

  it('an alert whose target was found down does not expire while its check hangs', async () => {
    const targetIsDown = { mem: '90x9 stale', up: '1x9 0x40', intervalMs };
    const { known } = await play({
      ...targetIsDown,
      checkQueryMs: Infinity,
      slowFromMs: 15 * MINUTE,
      diesAtMs: 5 * MINUTE,
    });
    expect(known).toEqual(['firing']);
  });
});
