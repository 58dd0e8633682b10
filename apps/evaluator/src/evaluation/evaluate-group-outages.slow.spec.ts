import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FakeDatasource, vector } from '../datasource/fake-datasource';
import { FakeSeriesWriter } from '../recording/fake-series-writer';
import type { RuleGroup } from '../rules/rule-group';
import { FakeAlertSender } from '../sending/fake-alert-sender';
import { aRuleGroup } from '../testing/a-rule-group';
import { anEvaluator } from '../testing/an-evaluator';
import { memoryStore } from '../testing/memory-store';
import { queryTrace } from '../testing/query-trace';

const MINUTE = 60_000;

const never = new AbortController().signal;

describe('EvaluateGroupService, after outages and crashes,', () => {
  it.each(['keeps running', 'is restarted'])(
    'sends alerts at the next successful evaluation, if it %s',
    async (how) => {
      const [disk, sender, datasource] = [memoryStore(), new FakeAlertSender(), new FakeDatasource()];
      datasource.answer = queryTrace('##....');
      const start = () => anEvaluator({ disk, sender, datasource, resendDelayMs: 60 * MINUTE });
      let evaluator = start();
      const group = aRuleGroup();
      const states = [];
      for (let minute = 0; minute < 6; minute++) {
        // The firing alert is sent a minute late, the resolved one two minutes.
        sender.failing = [0, 2, 3].includes(minute);
        await evaluator.service.evaluate(group, minute * MINUTE, never).catch(() => undefined);
        if (sender.failing && how === 'is restarted') evaluator = start();
        states.push((await evaluator.states.load(group.id))?.evaluationTimeMs);
      }
      expect(sender.sent).toEqual(['60s A firing', '240s A resolved']);
      expect(states).toEqual([undefined, 60_000, 60_000, 60_000, 240_000, 300_000]);
    },
  );

  it.each([
    ['a', [0, 1, 2, 3, 4]],
    ['vector(1)', [0, 1, 4]],
  ])('repeats the alert of %s while the datasource fails only if the rule reads series', async (expr, minutes) => {
    const evaluator = anEvaluator({ resendDelayMs: 1 });
    evaluator.datasource.answer = queryTrace('##!!#');
    const group = aRuleGroup({ rules: [{ expr }] });
    for (let minute = 0; minute < 5; minute++) await evaluator.service.evaluate(group, minute * MINUTE, never);
    expect(evaluator.sender.sent).toEqual(minutes.map((minute) => `${minute * 60}s A firing`));
  });

  it('continues with the state in memory while saving fails', async () => {
    const evaluator = anEvaluator({ resendDelayMs: 60 * MINUTE });
    evaluator.datasource.answer = queryTrace('#####.');
    Object.assign(evaluator.disk, { failing: true });
    const group = aRuleGroup({ rules: [{ forMs: 2 * MINUTE }] });
    for (let minute = 0; minute < 6; minute++) await evaluator.service.evaluate(group, minute * MINUTE, never);
    expect(evaluator.sender.sent).toEqual(['120s A firing', '300s A resolved']);
  });

  it('excludes an outage from "for", and restarts "for" after a long one', async () => {
    const sentAfter = async (outageMinutes: number): Promise<string[]> => {
      const evaluator = anEvaluator({ resendDelayMs: 600 * MINUTE });
      evaluator.datasource.answer = () => vector({ host: 'a' });
      const group = aRuleGroup({ rules: [{ forMs: 3 * MINUTE }] });
      const minutes = [0, 1, 2];
      for (let minute = 0; minute < 5; minute++) minutes.push(2 + outageMinutes + minute);
      for (const minute of minutes) await evaluator.service.evaluate(group, minute * MINUTE, never);
      return evaluator.sender.sent;
    };
    expect(await sentAfter(1)).toEqual(['180s A firing']);
    expect(await sentAfter(10)).toEqual([`${12 * 60}s A firing`]);
    expect(await sentAfter(61)).toEqual([`${63 * 60}s A firing`]);
    expect(await sentAfter(62)).toEqual([`${(64 + 3) * 60}s A firing`]);
  });

  it('includes evaluations that are skipped because of slow ones in "for"', async () => {
    const { service, datasource, clock, sender } = anEvaluator({ resendDelayMs: 600 * MINUTE });
    datasource.answer = () => {
      clock.set(clock.nowMs() + 2 * MINUTE);
      return vector({ host: 'a' });
    };
    const group = aRuleGroup({ rules: [{ forMs: 4 * MINUTE }] });
    for (const minute of [0, 2, 4]) await service.evaluate(group, minute * MINUTE, never);
    expect(sender.sent).toEqual(['240s A firing']);
  });

  it('excludes an outage from "for" even if the evaluation before it is repeated after it', async () => {
    const { service, datasource, clock, sender } = anEvaluator({ resendDelayMs: 600 * MINUTE });
    datasource.answer = () => vector({ host: 'a' });
    const group = aRuleGroup({ rules: [{ forMs: 3 * MINUTE }] });
    for (const [minute, atMinute] of [
      [0, 0],
      [1, 10],
      [10, 10],
      [11, 11],
      [12, 12],
    ] as const) {
      clock.set(atMinute * MINUTE);
      await service.evaluate(group, minute * MINUTE, never);
    }
    expect(sender.sent).toEqual([`${11 * 60}s A firing`]);
  });

  it('excludes an outage from "for" even after another restart', async () => {
    const disk = memoryStore();
    const sender = new FakeAlertSender();
    const group = aRuleGroup({ rules: [{ forMs: 4 * MINUTE }] });
    for (const minutes of [[0, 1], [11], [12, 13, 14]]) {
      const evaluator = anEvaluator({ disk, sender });
      evaluator.datasource.answer = () => vector({ host: 'a' });
      for (const minute of minutes) await evaluator.service.evaluate(group, minute * MINUTE, never);
    }
    expect(sender.sent).toEqual([`${13 * 60}s A firing`]);
  });

  /** Where the process dies: during a query, while writing series, before or after sending alerts, or after saving. */
  type DeathAt = 'query' | 'write' | 'before-send' | 'after-send' | 'after-save';

  /** Runs a trace in which the process dies at some minutes, and repeats the evaluation after a restart. */
  async function runWithDeaths(text: string, group: RuleGroup, deaths: ReadonlyMap<number, DeathAt>) {
    const disk = memoryStore();
    const sender = new FakeAlertSender();
    const datasource = new FakeDatasource();
    const writer = new FakeSeriesWriter();
    const start = () => anEvaluator({ disk, sender, datasource, writer, resendDelayMs: 3 * MINUTE });
    let evaluator = start();
    for (let minute = 0; minute < text.length; minute++) {
      const deathAt = deaths.get(minute);
      if (deathAt !== undefined) {
        const death = new AbortController();
        datasource.answer = queryTrace(text);
        if (deathAt === 'query') {
          datasource.answer = () => {
            death.abort();
            return vector();
          };
        }
        sender.failing = deathAt === 'before-send';
        const write = writer.write.bind(writer);
        if (deathAt === 'write') {
          writer.write = async () => {
            death.abort();
            return { kind: 'accepted' };
          };
        }
        if (deathAt === 'after-send') evaluator.states.save = () => Promise.reject(new Error('killed'));
        await evaluator.service.evaluate(group, minute * MINUTE, death.signal).catch(() => undefined);
        sender.failing = false;
        writer.write = write;
        evaluator = start();
      }
      datasource.answer = queryTrace(text);
      await evaluator.service.evaluate(group, minute * MINUTE, never);
    }
    return { sent: sender.sent, written: writer.written };
  }

  it('sends and writes the same if the process dies at any step, except for repetitions', async () => {
    const minutes = fc.array(fc.constantFrom('#', '#', '#', '.', '!', '?'), { minLength: 4, maxLength: 24 });
    const rules = fc.record({
      forMs: fc.constantFrom(0, 2 * MINUTE, 3 * MINUTE),
      keepFiringForMs: fc.constantFrom(0, 2 * MINUTE),
    });
    const deathAt = fc.constantFrom<DeathAt>('query', 'write', 'before-send', 'after-send', 'after-save');
    const deaths = fc.array(fc.tuple(fc.nat({ max: 23 }), deathAt), { maxLength: 6 });
    await fc.assert(
      fc.asyncProperty(minutes, rules, deaths, async (minutes, rule, deaths) => {
        const text = minutes.join('');
        const group = aRuleGroup({ rules: [{ record: 'r' }, rule] });
        const undisturbed = await runWithDeaths(text, group, new Map());
        const disturbed = await runWithDeaths(text, group, new Map(deaths));
        expect([...new Set(disturbed.sent)]).toEqual(undisturbed.sent);
        expect(disturbed.sent.length).toBeLessThanOrEqual(undisturbed.sent.length + deaths.length);
        expect([...new Set(disturbed.written)]).toEqual(undisturbed.written);
      }),
      { numRuns: 100 },
    );
  });

  it('gives the same results with the state in memory and with the stored state', async () => {
    const hosts = fc.subarray(['a', 'b', 'c', 'd']);
    const minutes = fc.array(fc.record({ hosts, answer: fc.constantFrom('all', 'all', 'all', 'part', 'none') }), {
      minLength: 3,
      maxLength: 30,
    });
    const hold = fc.constantFrom(0, 2 * MINUTE);
    const rules = fc.record({ forMs: hold, keepFiringForMs: hold });
    await fc.assert(
      fc.asyncProperty(minutes, rules, fc.nat({ max: 3 }), async (minutes, rule, limit) => {
        const group = aRuleGroup({
          limit,
          rules: [{ record: 'r' }, { ...rule, annotations: { on: '{{ $labels.host }}' } }],
        });
        const run = async (isCold: boolean) => {
          const parts = { disk: memoryStore(), sender: new FakeAlertSender(), writer: new FakeSeriesWriter() };
          const datasource = new FakeDatasource();
          let evaluator = anEvaluator({ ...parts, datasource });
          for (const [minute, { hosts, answer }] of minutes.entries()) {
            const samples = vector(...hosts.map((host) => ({ host })));
            const result = answer === 'none' ? ({ kind: 'failed', reason: 'unavailable' } as const) : samples;
            datasource.answer = () => (answer === 'part' ? { ...samples, isComplete: false } : result);
            if (isCold) evaluator = anEvaluator({ ...parts, datasource });
            await evaluator.service.evaluate(group, minute * MINUTE, never);
          }
          const sent = parts.sender.messages.map(({ slotMs, alerts }) => [slotMs, new Set(alerts)]);
          const written = parts.writer.batches.flatMap(({ rules }) => rules.map(({ samples }) => new Set(samples)));
          return { sent, written };
        };
        expect(await run(true)).toEqual(await run(false));
      }),
      { numRuns: 60 },
    );
  });
});
