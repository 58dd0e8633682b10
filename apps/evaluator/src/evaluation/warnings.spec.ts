import { describe, expect, it } from 'vitest';
import type { Datasource } from '../datasource/datasource';
import { vector } from '../datasource/fake-datasource';
import { parseQueryResponse } from '../datasource/prometheus-response.schema';
import { FakeSeriesWriter } from '../recording/fake-series-writer';
import { getRuleHealth } from '../state/rule-state-codec';
import { aRuleGroup, type GroupText } from '../testing/a-rule-group';
import { anEvaluator } from '../testing/an-evaluator';
import { playSeries } from '../testing/play-series';

const MINUTE_MS = 60_000;
const NEVER = new AbortController().signal;

type RuleText = NonNullable<GroupText['rules']>[number];

/** Returns an empty result, as the client reads it from a response with these additional fields. */
function parseEmptyResponse(fields: object) {
  const response = { status: 'success', data: { resultType: 'vector', result: [] }, ...fields };
  const result = parseQueryResponse(JSON.stringify(response));
  if (result.kind === 'failed') throw new Error(result.reason);
  return result;
}

const WARNED = parseEmptyResponse({ warnings: ['remote_read: connection refused'] });
const PARTIAL = parseEmptyResponse({ isPartial: true });

describe.each([
  ['has a warning', WARNED],
  ['is partial', PARTIAL],
])('if every response %s', (_, response) => {
  /** Returns the changes of a rule's alerts. From `lostAtMinute` on, queries find no trace of any series. */
  async function play(rule: RuleText, mem: string, up = '1x30', lostAtMinute = Infinity) {
    const through = (source: Datasource): Datasource => ({
      query: async (expr, atMs, signal) => {
        if (atMs >= lostAtMinute * MINUTE_MS && expr !== 'vector(1)') return response;
        const result = await source.query(expr, atMs, signal);
        return result.kind === 'failed' ? result : { ...response, samples: result.samples };
      },
    });
    const series = [`mem{job="node",instance="a"} ${mem}`, `up{job="node",instance="a"} ${up}`];
    const groups = [aRuleGroup({ rules: [{ expr: 'mem > 80', ...rule }] })];
    return (await playSeries({ series, groupsAt: () => groups, until: 10, through })).changes;
  }

  it.each([undefined, 'keep' as const])('an alert resolves and fires again, with on_partial: %s', async (policy) => {
    expect(await play({ on_partial: policy }, '90 90 70 70 90x20')).toEqual([
      '0m a firing',
      '2m a resolved: the value is now 70, threshold 80',
      '4m a firing',
    ]);
  });

  it('two short spikes do not add up to "for"', async () => {
    expect(await play({ forMs: 3 * MINUTE_MS }, '90 70 70 70 90 70x20')).toEqual([]);
  });

  it('an alert whose target is down has no data', async () => {
    expect(await play({}, '90 90 stale', '1 1 0x20')).toEqual(['0m a firing', '3m a no data: target a is down']);
  });

  it('an alert whose series were in the unavailable store has no data', async () => {
    expect(await play({}, '90x20', '1x20', 2)).toEqual([
      '0m a firing',
      '3m a no data: no data from job node since 00:01 UTC',
    ]);
  });

  it('a recorded series ends when it leaves the result', async () => {
    const writer = new FakeSeriesWriter();
    const { service, datasource } = anEvaluator({ writer });
    const group = aRuleGroup({ rules: [{ record: 'r' }] });
    datasource.answer = (_, atMs) => (atMs === 0 ? vector({ host: 'a' }) : response);
    for (const atMs of [0, MINUTE_MS]) await service.evaluate(group, atMs, NEVER);
    const samples = writer.batches.flatMap(({ rules }) => rules.flatMap(({ samples }) => samples));
    expect(samples.map(({ value }) => value)).toEqual([1, 'stale']);
  });
});

describe('an alert of a MetricsQL rule', () => {
  /** `trace` has the result of each minute: `#` the series, `.` empty, `w` only a warning, `p` only `isPartial`. */
  async function play(trace: string, rule: RuleText = {}) {
    const results = { '#': vector({ instance: 'a' }), '.': vector(), w: WARNED, p: PARTIAL };
    const through = (): Datasource => ({
      query: async (_, atMs) => results[trace[Math.floor(atMs / MINUTE_MS)] as keyof typeof results],
    });
    const groups = [aRuleGroup({ rules: [{ expr: '(mem default 0) > 80', ...rule }] })];
    return (await playSeries({ series: [], groupsAt: () => groups, until: trace.length - 1, through })).changes;
  }

  const FIRING = '0m a firing';
  const NO_DATA = "2m a no data: the datasource's response is partial";
  const LONG = `#${'p'.repeat(62)}`;

  it.each<[string, string, RuleText, string[]]>([
    ['resolves despite a warning', '#w', {}, [FIRING, '1m a resolved: no-result']],
    ['has no data until a response is whole', '#ppp.', {}, [FIRING, NO_DATA, '4m a resolved: no-result']],
    ['has data again when its series is back', '#ppp#', {}, [FIRING, NO_DATA, '4m a firing']],
    ['times out after an hour', LONG, {}, [FIRING, NO_DATA, expect.stringMatching(/^61m a ended: no data/) as string]],
    ['keeps firing with on_no_data: keep', LONG, { on_no_data: 'keep' }, [FIRING, NO_DATA]],
    ['resolves with on_no_data: resolve', '#p', { on_no_data: 'resolve' }, [FIRING, '1m a resolved: no-result']],
    ['starts "for" again if it was pending', '##p###', { forMs: 2 * MINUTE_MS }, ['5m a firing']],
  ])('%s', async (_, trace, rule, changes) => {
    expect(await play(trace, rule)).toEqual(changes);
  });
});

describe('the warnings of a result', () => {
  it.each([{}, { record: 'r' }])('are stored with the health of rule %j until a result has none', async (rule) => {
    const { service, datasource, states } = anEvaluator({ writer: new FakeSeriesWriter() });
    const group = aRuleGroup({ rules: [rule] });
    const evaluate = async (atMs: number, warnings: string[]) => {
      datasource.answer = () => parseEmptyResponse({ warnings });
      await service.evaluate(group, atMs, NEVER);
      states.forget(group.id);
      return getRuleHealth((await states.load(group.id))?.summary, group.rules[0]!.id);
    };
    expect(await evaluate(0, ['a', 'a', 'b'.repeat(1_000), 'c', 'd'])).toMatchObject({
      health: 'ok',
      warnings: ['a', `${'b'.repeat(299)}…`, 'c'],
    });
    expect(await evaluate(MINUTE_MS, [])).not.toHaveProperty('warnings');
  });

  it('set $isPartial only if the datasource says so', async () => {
    const { service, datasource, sender } = anEvaluator({ resendDelayMs: 1 });
    const group = aRuleGroup({ rules: [{ annotations: { partial: '{{ $isPartial }}' } }] });
    datasource.answer = (_, atMs) => ({ ...(atMs === 0 ? WARNED : PARTIAL), samples: vector({}).samples });
    for (const atMs of [0, MINUTE_MS]) await service.evaluate(group, atMs, NEVER);
    expect(sender.messages.map(({ alerts }) => alerts[0]?.annotations['partial'])).toEqual(['false', 'true']);
  });
});
