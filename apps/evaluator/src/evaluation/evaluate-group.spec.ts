import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { type LogFields, nullLog } from '@tocsin/common/log/log';
import { sleep } from '@tocsin/common/time/clock';
import { describe, expect, it } from 'vitest';
import { vector } from '../datasource/fake-datasource';
import { FakeSeriesWriter } from '../recording/fake-series-writer';
import type { RuleGroup } from '../rules/rule-group';
import { aRuleGroup, type GroupText } from '../testing/a-rule-group';
import { anEvaluator } from '../testing/an-evaluator';
import { queryTrace } from '../testing/query-trace';

const MINUTE = 60_000;

const never = new AbortController().signal;

/** A second rule with the name of the first one. */
const OTHER = { expr: 'other', labels: { severity: 'info' } };

/** Evaluates a group at every minute of a trace; returns the sent alerts. */
async function sent(text: string, group: GroupText, resendDelayMs = 60 * MINUTE): Promise<string[]> {
  const evaluator = anEvaluator({ resendDelayMs });
  evaluator.datasource.answer = queryTrace(text);
  for (let minute = 0; minute < text.length; minute++)
    await evaluator.service.evaluate(aRuleGroup(group), minute * MINUTE, never);
  return evaluator.sender.sent;
}

describe('EvaluateGroupService', () => {
  it.each<[string, string, GroupText, string[]]>([
    ['fires at once and resolves', '##..', {}, ['0s A firing', '120s A resolved']],
    ['fires when "for" has passed', '####.', { rules: [{ forMs: 2 * MINUTE }] }, ['120s A firing', '240s A resolved']],
    ['does not fire if the result ends before "for"', '##.##.', { rules: [{ forMs: 2 * MINUTE }] }, []],
    [
      'keeps firing with keep_firing_for',
      '#.#...',
      { rules: [{ keepFiringForMs: 2 * MINUTE }] },
      ['0s A firing', '300s A resolved'],
    ],
    ['keeps firing while queries fail', '#!!!#.', {}, ['0s A firing', '300s A resolved']],
    ['keeps firing with partial results', '#???.', {}, ['0s A firing', '240s A resolved']],
    ['counts failed queries towards "for"', '#!!#', { rules: [{ forMs: 3 * MINUTE }] }, ['180s A firing']],
    ['fires again after it resolved', '#.#', {}, ['0s A firing', '60s A resolved', '120s A firing']],
  ])('%s: %s', async (_, text, group, expected) => {
    expect(await sent(text, group)).toEqual(expected);
  });

  it('resends an alert early, and once, if it may be stuck in the queue', async () => {
    const { datasource, service, sender } = anEvaluator({ resendDelayMs: 60 * MINUTE });
    datasource.answer = queryTrace('###');
    await service.evaluate(aRuleGroup({}), 0, never);
    Object.assign(sender, { resendIfSentBeforeMs: 30_000 });
    for (const minute of [1, 2]) await service.evaluate(aRuleGroup({}), minute * MINUTE, never);
    expect(sender.sent).toEqual(['0s A firing', '60s A firing']);
  });

  it('resends firing and resolved alerts after the resend delay', async () => {
    expect(await sent('#####.....', {}, MINUTE)).toEqual([
      '0s A firing',
      '120s A firing',
      '240s A firing',
      '300s A resolved',
      '420s A resolved',
      '540s A resolved',
    ]);
  });

  it('resends firing alerts while queries fail', async () => {
    expect(await sent('#!!!!!!.', {}, MINUTE)).toEqual([
      '0s A firing',
      '120s A firing',
      '240s A firing',
      '360s A firing',
      '420s A resolved',
    ]);
  });

  it('resends firing alerts during a long evaluation', async () => {
    const { service, datasource, clock, sender } = anEvaluator({ resendDelayMs: MINUTE });
    const group = aRuleGroup({ rules: [{ alert: 'A' }, { alert: 'B', expr: 'b' }] });
    datasource.answer = () => vector({ host: 'a' });
    await service.evaluate(group, 0, never);
    datasource.answer = async (expr) => {
      await sleep(clock, 5 * MINUTE);
      return expr === 'b' ? { kind: 'failed', reason: 'timeout' } : vector();
    };
    clock.set(MINUTE);
    const evaluated = service.evaluate(group, MINUTE, never);
    await clock.advance(10 * MINUTE);
    expect(await evaluated).toBe('evaluated');
    const validUntil = sender.messages.map(({ slotMs, alerts }) => [
      slotMs,
      ...alerts.map((one) => one.endsAtMs / MINUTE),
    ]);
    expect(validUntil.slice(0, 3)).toEqual([
      [0, 4, 4],
      [59_000, 6, 6],
      [59_001, 7, 7],
    ]);
    expect(validUntil.at(-1)).toEqual([MINUTE, 1]);
    await clock.advance(10 * MINUTE);
    expect(sender.messages).toHaveLength(validUntil.length);
  });

  it('sends one message for each evaluation, with the alerts of all rules in order', async () => {
    const { service, datasource, sender } = anEvaluator({ externalLabels: { cluster: 'eu', alertname: 'no' } });
    datasource.answer = (expr) => vector({ host: expr });
    const group = aRuleGroup({
      queryOffsetMs: 10_000,
      rules: [
        { alert: 'A', expr: 'a', annotations: { on: '{{ $externalLabels.cluster }}' } },
        { alert: 'B', expr: 'b > 1' },
      ],
    });
    await service.evaluate(group, MINUTE, never);
    expect(datasource.seen).toEqual([
      { expr: 'a', atMs: 50_000 },
      { expr: 'b > 1', atMs: 50_000 },
    ]);
    const times = { startsAtMs: MINUTE, endsAtMs: 5 * MINUTE };
    expect(sender.messages).toEqual([
      {
        v: 1,
        ruleGroupId: group.id,
        slotMs: MINUTE,
        alerts: [
          {
            ...times,
            labels: { host: 'a', alertname: 'A', cluster: 'eu' },
            annotations: { on: 'eu' },
            generatorURL: 'http://evaluator:8880/graph?g0.expr=a&g0.tab=1',
            resolution: { because: 'no-data' },
          },
          {
            ...times,
            labels: { host: 'b > 1', alertname: 'B', cluster: 'eu' },
            annotations: {},
            generatorURL: 'http://evaluator:8880/graph?g0.expr=b+%3E+1&g0.tab=1',
            resolution: { because: 'no-data' },
          },
        ],
      },
    ]);
  });

  it('evaluates other rules if one fails, and logs the failure once until it changes', async () => {
    const lines: string[] = [];
    const line = (message: string, fields: LogFields = {}) =>
      void lines.push(`${message}: ${String(fields['err'] ?? '')}`);
    const { service, datasource, states, sender } = anEvaluator({ log: { ...nullLog, error: line, info: line } });
    let reason: string | null = 'first';
    datasource.answer = (expr) => (expr === 'bad' && reason ? { kind: 'failed', reason } : vector({ host: 'a' }));
    const group = aRuleGroup({ rules: [{ alert: 'Bad', expr: 'bad' }, { alert: 'Good' }] });
    for (const [at, next] of ['first', 'first', 'second', null, null].entries()) {
      reason = next;
      await service.evaluate(group, at * MINUTE, never);
    }
    const summary = (await states.load(group.id))?.summary;
    expect(sender.sent).toEqual(['0s Good firing', '120s Good firing', '180s Bad firing', '240s Good firing']);
    expect(lines).toEqual([
      'Evaluating rules failed: first',
      'Evaluating rules failed: second',
      'Rules can be evaluated again: ',
    ]);
    expect(group.rules.map(({ id }) => summary?.rules[id]?.health)).toEqual(['ok', 'ok']);
  });

  it('fails only the rule with an unexpected error, and keeps its alerts firing', async () => {
    const writer = new FakeSeriesWriter();
    const stacks: string[] = [];
    const error = (_: string, { stack }: LogFields = {}): void => void (stack && stacks.push(String(stack)));
    const log = { ...nullLog, error };
    const { service, datasource, states, sender, registry } = anEvaluator({ writer, resendDelayMs: MINUTE, log });
    const group = aRuleGroup({
      rules: [{ alert: 'Broken', expr: 'bad' }, { record: 'r', expr: 'bad' }, { alert: 'Good' }],
    });
    for (let minute = 0; minute < 4; minute++) {
      datasource.answer = (expr) => {
        if (expr === 'bad' && minute > 0 && minute < 3) throw new TypeError('x is not a function');
        return vector({ host: 'a' });
      };
      expect(await service.evaluate(group, minute * MINUTE, never)).toBe('evaluated');
      if (minute !== 2) continue;
      const { rules } = (await states.load(group.id))?.summary ?? {};
      const failed = { health: 'err', lastError: 'unexpected failure: x is not a function' };
      expect(group.rules.map(({ id }) => rules?.[id])).toMatchObject([failed, failed, { health: 'ok' }]);
      const failures = await registry.getSingleMetric('prometheus_rule_evaluation_failures_total')?.get();
      expect(failures?.values.map(({ value }) => value)).toEqual([4]);
    }
    const both = (minute: string) => [`${minute} Broken firing`, `${minute} Good firing`];
    expect(sender.sent).toEqual([...both('0s'), ...both('120s')]);
    expect(writer.written.filter((line) => line.includes(' r{'))).toEqual(['0s r{host=a} 1', '180s r{host=a} 1']);
    const stack = expect.stringContaining('evaluate-group.spec.ts') as string;
    expect(stacks).toEqual([stack, stack, stack, stack]);
  });

  it('adds evaluations to the history', async () => {
    const { service, datasource, history } = anEvaluator();
    const group = aRuleGroup({ queryOffsetMs: 5_000, rules: [{ expr: 'up' }] });
    datasource.answer = queryTrace('!');
    await service.evaluate(group, 5_000, never);
    datasource.answer = () => vector({ host: 'a' }, { host: 'b' });
    await service.evaluate(group, MINUTE, never);
    const common = { query: 'up', startedAtMs: 0, durationMs: 0 };
    expect(history.of(group.id, group.rules[0]?.id ?? '')).toEqual([
      { ...common, evaluationTimeMs: MINUTE, queryAtMs: 55_000, sampleCount: 2, error: null },
      { ...common, evaluationTimeMs: 5_000, queryAtMs: 0, sampleCount: 0, error: 'datasource unavailable' },
    ]);
    service.forget(group);
    expect(history.of(group.id, group.rules[0]?.id ?? '')).toEqual([]);
  });

  it('evaluates a group once for each evaluation time, and not for older ones', async () => {
    const { service, datasource } = anEvaluator({ clock: new FakeClock(MINUTE) });
    const group = aRuleGroup();
    expect(await service.evaluate(group, MINUTE, never)).toBe('evaluated');
    expect(await service.evaluate(group, MINUTE, never)).toBe('already-evaluated');
    expect(await service.evaluate(group, 0, never)).toBe('already-evaluated');
    expect(datasource.seen).toHaveLength(1);
  });

  it('changes nothing after it was stopped', async () => {
    const abort = new AbortController();
    const { service, datasource, sender, states } = anEvaluator();
    datasource.answer = () => {
      abort.abort();
      return vector({ host: 'a' });
    };
    const group = aRuleGroup({ rules: [{ alert: 'A' }, { alert: 'B' }] });
    expect(await service.evaluate(group, 0, abort.signal)).toBe('stopped');
    expect([datasource.seen.length, sender.messages.length, await states.load(group.id)]).toEqual([1, 0, null]);
  });

  it('saves nothing if sending fails, so that the alerts are sent again', async () => {
    const evaluator = anEvaluator();
    evaluator.datasource.answer = () => vector({ host: 'a' });
    evaluator.sender.failing = true;
    await expect(evaluator.service.evaluate(aRuleGroup(), 0, never)).rejects.toThrow('sending failed');
    evaluator.sender.failing = false;
    expect(await evaluator.service.evaluate(aRuleGroup(), 0, never)).toBe('evaluated');
    expect(evaluator.sender.sent).toEqual(['0s A firing']);
  });

  it('keeps alerts if a reload changes expression, annotations or interval', async () => {
    const evaluator = anEvaluator({ resendDelayMs: 60 * MINUTE });
    evaluator.datasource.answer = () => vector({ host: 'a' });
    const rule = { forMs: 3 * MINUTE, labels: { severity: 'page' } };
    await evaluator.service.evaluate(aRuleGroup({ rules: [rule] }), 0, never);
    await evaluator.service.evaluate(aRuleGroup({ rules: [rule] }), MINUTE, never);
    const edited = aRuleGroup({
      intervalMs: 20_000,
      rules: [{ alert: 'New' }, { ...rule, expr: 'b', annotations: { x: 'y' } }],
    });
    // The reload is shortly before minute 2, so no evaluation is missing.
    for (const evaluationTimeMs of [120_000, 140_000, 160_000, 180_000])
      await evaluator.service.evaluate(edited, evaluationTimeMs, never);
    expect(evaluator.sender.sent).toEqual(['120s New firing', '180s A firing']);
  });

  it('resolves alerts of a removed rule after two intervals, because another instance may still have it', async () => {
    const evaluator = anEvaluator({ resendDelayMs: 600 * MINUTE });
    evaluator.datasource.answer = () => vector({ host: 'a' });
    const [withB, withoutB] = [aRuleGroup({ rules: [{}, { alert: 'B' }] }), aRuleGroup()];
    await evaluator.service.evaluate(withB, 0, never);
    await evaluator.service.evaluate(withoutB, MINUTE, never);
    await evaluator.service.evaluate(withB, 2 * MINUTE, never);
    expect(evaluator.sender.sent).toEqual(['0s A firing', '0s B firing']);
    for (let minute = 3; minute <= 20; minute++) await evaluator.service.evaluate(withoutB, minute * MINUTE, never);
    await evaluator.service.evaluate(withB, 21 * MINUTE, never);
    expect(evaluator.sender.sent).toEqual(['0s A firing', '0s B firing', '300s B resolved', '1260s B firing']);
  });

  it('resolves alerts of a relabelled rule, unless another rule has them now', async () => {
    const groups = { now: [aRuleGroup({ rules: [{ labels: { severity: 'warning' } }] })] };
    const evaluator = anEvaluator({ resendDelayMs: 600 * MINUTE, groups: () => groups.now });
    evaluator.datasource.answer = () => vector({ host: 'a' });
    const evaluate = async (fromMinute: number): Promise<void> => {
      for (let minute = fromMinute; minute < fromMinute + 5; minute++)
        for (const group of groups.now) await evaluator.service.evaluate(group, minute * MINUTE, never);
    };
    await evaluate(0);
    groups.now = [aRuleGroup({ rules: [{ labels: { severity: 'page' } }] })];
    await evaluate(5);
    const labels = evaluator.sender.messages.flatMap(({ slotMs, alerts }) =>
      alerts.map(({ labels, endsAtMs }) => [slotMs / MINUTE, labels['severity'], endsAtMs > slotMs]),
    );
    expect(labels).toEqual([
      [0, 'warning', true],
      [5, 'page', true],
      [7, 'warning', false],
    ]);
    expect(evaluator.sender.messages.at(-1)?.alerts.at(-1)?.resolution).toEqual({
      because: 'rule-relabelled',
      continuedBy: { alertname: 'A', host: 'a', severity: 'page' },
    });
    const moved = aRuleGroup({ name: 'other', rules: [{ labels: { severity: 'page' } }] });
    groups.now = [aRuleGroup({ rules: [] }), moved];
    await evaluate(10);
    expect(evaluator.sender.sent.slice(3)).toEqual(['600s A firing']);
  });

  it.each<[string, RuleGroup[], string]>([
    ['has other labels', [aRuleGroup({ rules: [{ labels: { severity: 'page' } }] })], 'rule-relabelled'],
    ['is in another group', [aRuleGroup({ rules: [] }), aRuleGroup({ name: 'other' })], 'no-result'],
    ['is gone, but not another one with its name', [aRuleGroup({ rules: [OTHER] })], 'rule-removed'],
  ])('says why it resolves an alert that keep_firing_for held: its rule %s', async (_, edited, because) => {
    const groups = { now: [aRuleGroup({ rules: [{ keepFiringForMs: 60 * MINUTE }, OTHER] })] };
    const evaluator = anEvaluator({ groups: () => groups.now });
    evaluator.datasource.answer = (expr) => (expr === OTHER.expr ? vector() : vector({ host: 'a' }));
    const evaluate = async (minute: number): Promise<void> => {
      for (const group of groups.now) await evaluator.service.evaluate(group, minute * MINUTE, never);
    };
    await evaluate(0);
    evaluator.datasource.answer = () => vector();
    await evaluate(1);
    groups.now = edited;
    for (let minute = 2; minute < 6; minute++) await evaluate(minute);
    const resolved = evaluator.sender.messages
      .flatMap(({ alerts }) => alerts)
      .find(({ resolution }) => resolution?.because !== 'no-data');
    expect(resolved?.resolution).toEqual({ because });
  });

  it('resolves alerts and ends series when it cleans up a group', async () => {
    const writer = new FakeSeriesWriter();
    const evaluator = anEvaluator({ writer });
    evaluator.datasource.answer = () => vector({ host: 'a' });
    const group = aRuleGroup({ rules: [{}, { record: 'r' }] });
    await evaluator.service.evaluate(group, 0, never);
    evaluator.clock.set(2 * MINUTE);
    await evaluator.service.cleanUp(group);
    await evaluator.service.cleanUp(group);
    expect(evaluator.sender.sent).toEqual(['0s A firing', '120s A resolved']);
    expect(evaluator.sender.messages[1]?.alerts[0]?.resolution).toEqual({ because: 'rule-removed' });
    expect(writer.written.filter((line) => line.endsWith('stale'))).toEqual([
      '120s ALERTS{alertname=A, alertstate=firing, host=a} stale',
      '120s ALERTS_FOR_STATE{alertname=A, host=a} stale',
      '120s r{host=a} stale',
    ]);
    expect(await evaluator.states.load(group.id)).toBeNull();
  });

  it('logs that it resolved the alerts of a removed group only if there were any', async () => {
    const lines: unknown[] = [];
    const log = { ...nullLog, info: (message: string, fields?: LogFields) => void lines.push([message, fields]) };
    const [old, renamed, removed] = ['old', 'renamed', 'removed'].map((name) =>
      aRuleGroup({ name, rules: [{ alert: name === 'removed' ? 'B' : 'A' }] }),
    ) as [RuleGroup, RuleGroup, RuleGroup];
    const { service, datasource } = anEvaluator({ log, groups: () => [renamed] });
    datasource.answer = () => vector({ host: 'a' });
    for (const group of [old, renamed, removed]) await service.evaluate(group, 0, never);
    for (const group of [old, removed]) await service.cleanUp(group);
    const fields = expect.objectContaining({ group: 'removed', alerts: 1 }) as LogFields;
    expect(lines).toEqual([['Removed rule group: its alerts are resolved', fields]]);
  });
});
