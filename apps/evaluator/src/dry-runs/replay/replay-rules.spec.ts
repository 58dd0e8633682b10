import { machineClock } from '@tocsin/common/time/clock';
import { HttpPeer, type ReceivedRequest } from '@tocsin/http/testing/http-peer';
import { createRemoteWriteConfig } from '@tocsin/prometheus-config/remote-write.schema';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { RuleGroup } from '../../rules/rule-group';
import { aDatasource } from '../../testing/a-datasource';
import { aRuleGroup } from '../../testing/a-rule-group';
import { type ReplayOptions, RuleReplay } from './replay-rules.task';

const MINUTE = 60_000;

const HTTP = { userAgent: 'x', clock: machineClock, environment: {} };

/** Pauses of a second take a millisecond. */
const WITHOUT_WAITING = {
  ...HTTP,
  clock: {
    nowMs: () => machineClock.nowMs(),
    setTimer: (delayMs: number, run: () => void) => machineClock.setTimer(delayMs === 1_000 ? 1 : delayMs, run),
  },
};

let peer: HttpPeer;
let writes: number;

/** A datasource in which `up` is 0 from minute 2 to 4. */
function answer({ target, body }: ReceivedRequest): unknown {
  const form = new URLSearchParams(body);
  if (form.get('query') === 'broken') return { status: 'error', errorType: 'execution', error: 'no' };
  const value = (seconds: number): string => (seconds >= 120 && seconds < 300 ? '0' : '1');
  const isSeen = (seconds: number): boolean => form.get('query') !== 'up == 0' || value(seconds) === '0';
  const metric = { __name__: 'up', job: 'a' };
  if (target.includes('query_range')) {
    const [start = 0, end = 0, step = 1] = ['start', 'end', 'step'].map((name) => Number(form.get(name)));
    const times = Array.from({ length: (end - start) / step + 1 }, (_, at) => start + at * step).filter(isSeen);
    const values = times.map((time) => [time, value(time)]);
    return { status: 'success', data: { resultType: 'matrix', result: values.length > 0 ? [{ metric, values }] : [] } };
  }
  const time = Number(form.get('time'));
  const result = isSeen(time) ? [{ metric, value: [time, value(time)] }] : [];
  return { status: 'success', data: { resultType: 'vector', result } };
}

beforeEach(async () => {
  writes = 0;
  peer = await HttpPeer.start((request, response) => {
    if (request.target === '/write') {
      writes++;
      response.writeHead(204).end();
    } else response.end(JSON.stringify(answer(request)));
  });
});

afterEach(() => peer.stop());

async function replay(group: RuleGroup, more: Partial<ReplayOptions> = {}) {
  const progress: string[] = [];
  const service = new RuleReplay({
    groups: [{ ...group, evalOffsetMs: 0 }],
    fromMs: 0,
    toMs: 9 * MINUTE,
    datasource: aDatasource(peer.origin()),
    remotes: [],
    externalLabels: {},
    maxPoints: 4,
    http: HTTP,
    onProgress: (done, total) => progress.push(`${done}/${total}`),
    ...more,
  });
  const report = await service.run();
  await service.close();
  return { ...report, progress };
}

describe('RuleReplay', () => {
  it('returns when alerts would have fired, using range queries', async () => {
    const { episodes, evaluations, progress } = await replay(
      aRuleGroup({ rules: [{ alert: 'Down', expr: 'up == 0', forMs: MINUTE }] }),
    );
    expect(episodes).toEqual([
      expect.objectContaining({
        labels: { alertname: 'Down', job: 'a' },
        activeAtMs: 2 * MINUTE,
        firedAtMs: 3 * MINUTE,
        resolvedAtMs: 5 * MINUTE,
      }),
    ]);
    expect(evaluations).toBe(10);
    expect(progress).toEqual(['0/10', '4/10', '8/10', '10/10']);
    // An instant query for the first evaluation, then a range query for the rest of each period of four evaluations.
    expect(peer.requests).toHaveLength(4);
  });

  describe('with a rule that cannot be evaluated at minute 30', () => {
    const hour = { toMs: 59 * MINUTE, maxPoints: 1_000 };
    const rejected = { status: 'error', errorType: 'execution', error: 'many-to-many' };
    /** Returns this response for all queries that include minute 30. */
    const answerAtMinute30 = (special: (usual: object) => object) => {
      peer.answer = (request, response) => {
        const form = new URLSearchParams(request.body);
        const [start, end] = ['start', 'end'].map((name) => Number(form.get(name) ?? form.get('time')) / 60);
        const usual = answer(request) as object;
        const isAbout = start! <= 30 && 30 <= end!;
        response.end(JSON.stringify(isAbout ? special(usual) : usual));
      };
    };
    const rule = { alert: 'Up', expr: 'up', forMs: 5 * MINUTE };

    it('only this evaluation fails', async () => {
      answerAtMinute30(() => rejected);
      const { episodes, failures } = await replay(aRuleGroup({ rules: [rule] }), hour);
      expect(episodes).toMatchObject([{ firedAtMs: 5 * MINUTE, resolvedAtMs: null }]);
      expect(failures).toEqual([expect.objectContaining({ reason: 'many-to-many', count: 1 })]);
      expect(peer.requests.length).toBeLessThan(20);
    });
  });

  it.each([{ warnings: ['store x: unavailable'] }, { isPartial: true }])(
    'resolves alerts and needs no more queries if every response has %j',
    async (remarks) => {
      peer.answer = (request, response) => response.end(JSON.stringify({ ...(answer(request) as object), ...remarks }));
      const { episodes } = await replay(aRuleGroup({ rules: [{ alert: 'Down', expr: 'up == 0' }] }));
      expect(episodes).toMatchObject([{ firedAtMs: 2 * MINUTE, resolvedAtMs: 5 * MINUTE }]);
      expect(peer.requests).toHaveLength(4);
    },
  );

  it('queries a rule that always fails once for each evaluation', async () => {
    const { failures } = await replay(aRuleGroup({ rules: [{ alert: 'A', expr: 'broken' }] }));
    expect(failures).toEqual([expect.objectContaining({ reason: 'no', count: 10 })]);
    expect(peer.requests).toHaveLength(10);
  });

  it('tries again while the datasource restarts', async () => {
    let unavailable = 3;
    peer.answer = (request, response) => {
      if (unavailable-- > 0) response.writeHead(503).end('starting');
      else response.end(JSON.stringify(answer(request)));
    };
    const { failures } = await replay(aRuleGroup({ rules: [{ alert: 'A', expr: 'up' }] }), { http: WITHOUT_WAITING });
    expect(failures).toEqual([]);
  });

  it('does not try each evaluation again if the datasource remains unavailable', async () => {
    peer.answer = (_, response) => response.writeHead(503).end('starting');
    const group = aRuleGroup({ rules: [{ alert: 'A', expr: 'up' }] });
    const { failures } = await replay(group, { http: WITHOUT_WAITING, maxPoints: 1_000 });
    expect(failures).toEqual([expect.objectContaining({ count: 10 })]);
    expect(peer.requests).toHaveLength(5);
  });

  it('writes recorded samples', async () => {
    const group = aRuleGroup({ rules: [{ record: 'job:up', alert: '', expr: 'up' }] });
    const { samples, failures } = await replay(group, { remotes: [createRemoteWriteConfig(`${peer.origin()}/write`)] });
    expect({ samples, failures, writes }).toEqual({ samples: 10, failures: [], writes: 3 });
  });
});
