import { FakeClock, settle } from '@tocsin/common/testing/fake-clock';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { EvaluatorClient } from '../../evaluator-api/evaluator.client';
import type { Evaluator, EvaluatorResponse } from '../../evaluator-api/rule-lookup';
import type { StateConnection } from '../../storage/connection/state-connection';
import { EvaluatorStatusService } from './evaluator-status.service';

const jobsWithoutData = [{ job: 'node', since: '2026-01-01T00:00:00Z', keptAlerts: 14 }];
const body = JSON.stringify({ status: 'success', data: { jobsWithoutData } });
const RUNS: EvaluatorResponse = { kind: 'response', status: 200, body };
const DEAD: EvaluatorResponse = { kind: 'failed', reason: 'connection refused' };
const NO_URL: EvaluatorResponse = { kind: 'no evaluator' };
const MINUTE = 60_000;

let clock: FakeClock;
let response: EvaluatorResponse;
let heartbeatMs: () => number | null;
let paths: Set<string>;
let service: EvaluatorStatusService;

beforeEach(() => {
  clock = new FakeClock();
  [response, heartbeatMs, paths] = [RUNS, () => null, new Set()];
  const evaluator: Evaluator = { get: async (path) => (paths.add(path), response) };
  const connection = { evaluatorHeartbeatMs: async () => heartbeatMs() } as StateConnection;
  service = new EvaluatorStatusService(evaluator as EvaluatorClient, connection, clock);
  service.start();
});
afterEach(() => service.stop());

/** What a page shows a moment after it is opened. */
async function shown() {
  service.current();
  await settle();
  return service.current();
}

/** The times of all banners that the web UI shows while it is open for this long. */
async function stripsDuring(ms: number): Promise<string[]> {
  const times = new Set<string | undefined>();
  for (let passed = 0; passed < ms; passed += 5_000) {
    times.add((await shown()).unavailableSince);
    await clock.advance(5_000);
  }
  return [...times].flatMap((time) => time?.slice(11, 19) ?? []);
}

describe('EvaluatorStatusService', () => {
  it('asks for the jobs without data only while the web UI is open', async () => {
    await clock.advance(MINUTE);
    expect([...paths]).toEqual(['-/healthy']);
    expect(await shown()).toEqual({ jobsWithoutData });
  });

  it('tells a page that is opened later since when the evaluator is unavailable, until it is back', async () => {
    await clock.advance(MINUTE);
    response = DEAD;
    await clock.advance(10 * MINUTE);
    expect(service.current()).toEqual({ jobsWithoutData: [], unavailableSince: '2026-01-01T00:01:00.000Z' });
    await clock.advance(5_000);
    response = RUNS;
    expect(await shown()).toEqual({ jobsWithoutData });
  });

  it('says nothing of a short restart', async () => {
    await clock.advance(MINUTE);
    response = DEAD;
    expect(await stripsDuring(15_000)).toEqual([]);
    response = RUNS;
    expect(await stripsDuring(MINUTE)).toEqual([]);
  });

  it.each<[string, EvaluatorResponse, () => number | null, string[]]>([
    ['a notifier that never had an evaluator', NO_URL, () => null, []],
    ['one of two evaluators is down', DEAD, () => clock.nowMs() - 900, []],
    ['the evaluator has lost Redis', RUNS, () => 1, []],
    ['the evaluator wants a password', { ...DEAD, isRejected: true }, () => null, []],
    ['a server without the status endpoint', { kind: 'response', status: 404, body: '' }, () => null, []],
    ['a proxy in front of a dead evaluator', { kind: 'response', status: 502, body: '' }, () => null, ['00:00:00']],
    [
      'the last evaluator died before this notifier started',
      NO_URL,
      () => Date.parse('2025-12-31T07:25Z'),
      ['07:25:00'],
    ],
  ])('%s', async (_, ofUrl, ofRedis, strips) => {
    [response, heartbeatMs] = [ofUrl, ofRedis];
    expect(await stripsDuring(MINUTE)).toEqual(strips);
  });
});
