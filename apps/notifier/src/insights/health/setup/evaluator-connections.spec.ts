import type { Member } from '@tocsin/api/health';
import { describe, expect, it } from 'vitest';
import { EvaluatorConnections } from './evaluator-connections';

const startedAt = new Date(0).toISOString();
const REPORT = { hostname: 'a', version: '0.6.0', startedAt, reload: { loadedAt: startedAt } };
const OLD: Member = { name: 'a', role: 'evaluator', address: 'a:8880', isSelf: false, report: REPORT };
const sending = { isInProcess: false, isQueued: true, isHttpOnly: false, hasUrls: false, urlError: null };
const QUEUED: Member = { ...OLD, report: { ...REPORT, sending } };
const ALONE = { members: [], listeningSinceMs: 0, redisUnavailableSinceMs: null };

describe('EvaluatorConnections', () => {
  it.each([
    ['has just started', QUEUED, {}, 5_000, 'pending'],
    ['has run for a minute', QUEUED, {}, 60_000, 'critical'],
    ['may still be reconnecting', QUEUED, { listeningSinceMs: 55_000 }, 60_000, 'pending'],
    ['is hidden by a Redis outage', QUEUED, { redisUnavailableSinceMs: 0 }, 60_000, undefined],
    ['runs version 0.6.0', OLD, {}, 60_000, undefined],
  ])('judges an evaluator without a heartbeat that %s', (_, member, side, nowMs, status) => {
    expect(new EvaluatorConnections().check([member], { ...ALONE, ...side }, nowMs)[0]?.problem.status).toBe(status);
  });

  it('does not fail for a few missed heartbeats', () => {
    const connections = new EvaluatorConnections();
    expect(connections.check([QUEUED], { ...ALONE, members: [QUEUED] }, 60_000)).toEqual([]);
    const statuses = [120_000, 180_000].map((nowMs) => connections.check([QUEUED], ALONE, nowMs)[0]?.problem.status);
    expect(statuses).toEqual(['pending', 'critical']);
  });
});
