import type { RulesHealth, TargetsHealth } from '@tocsin/api/health';
import { describe, expect, it } from 'vitest';
import type { TargetCount } from '../../evaluator-api/target-count.client';
import type { EvaluatorFacts } from './evaluator-checks';
import { type HealthFacts, HealthReporter } from './health-report';

const TIME = '2026-01-05T12:00:00.000Z';
const NOW_MS = Date.parse(TIME);
const HOUR_MS = 3_600_000;

function reported(
  targets: Partial<TargetsHealth> = {},
  rules: Partial<RulesHealth> = {},
): EvaluatorFacts & { kind: 'reported' } {
  const counts = { total: 9, pending: 0, overdue: 0, failing: 0, withoutData: 0 };
  return {
    kind: 'reported',
    health: {
      member: { name: 'a', role: 'evaluator', address: 'a:8880', isSelf: false },
      targets: { total: 4, up: 4, down: 0, longestDown: [], scrapedAt: TIME, ...targets },
      rules: { ...counts, firstFailure: null, evaluatedAt: TIME, ...rules },
      files: [],
    },
  };
}

const DELIVERIES = {
  failed: 0,
  canRetry: true,
  receivers: { failing: [], working: 1 },
  retrying: [],
  unfinishedGroups: [],
  waitingPhones: [],
  deliveredAt: TIME,
};
const HEALTHY: HealthFacts = {
  evaluator: reported(),
  members: [],
  files: [],
  senders: [],
  listeningSinceMs: 0,
  shadow: null,
  deliveries: DELIVERIES,
  redisUnavailableSinceMs: null,
  writeProblem: null,
  chatFailures: [],
  floodSummary: null,
};
const TARGET_DOWN = reported({ up: 3, down: 1, longestDown: [{ instance: 'db1', error: 'refused', since: TIME }] });
const SILENT = {
  name: 'eu',
  lastAlertMs: NOW_MS - HOUR_MS,
  repeated: { fingerprint: 'a', alertname: 'Watchdog', sinceMs: 0, arrivalsMs: [0], intervalMs: 60_000 },
};

const report = (changes: Partial<HealthFacts>) => new HealthReporter().report({ ...HEALTHY, ...changes }, NOW_MS);

describe('HealthReporter', () => {
  it.each<[Partial<HealthFacts>, string, string[]]>([
    [{}, 'ok', []],
    [{ evaluator: reported({ up: 3 }) }, 'pending', []],
    [{ evaluator: reported({}, { pending: 9, evaluatedAt: null }) }, 'pending', []],
    [{ deliveries: null }, 'pending', []],
    [{ evaluator: { kind: 'none' } }, 'pending', []],
    [{ evaluator: { kind: 'running' } }, 'pending', []],
    [{ evaluator: reported({}, { total: 0 }) }, 'pending', []],
    [{ senders: [SILENT] }, 'critical', ['eu has stopped sending']],
    [{ senders: [SILENT], redisUnavailableSinceMs: 0 }, 'warning', ['Redis is unavailable']],
    [{ evaluator: TARGET_DOWN }, 'critical', ['1 target is down']],
    [{ evaluator: reported({}, { overdue: 2 }) }, 'critical', ['2 rules are not being evaluated']],
    [
      { evaluator: reported({}, { failing: 1, firstFailure: { rule: 'A', error: 'e' } }) },
      'critical',
      ['1 rule is failing'],
    ],
    [{ evaluator: reported({}, { withoutData: 7 }) }, 'warning', ['7 rules have no data']],
    [{ evaluator: { kind: 'unavailable', since: TIME } }, 'critical', ['The evaluator is unavailable']],
    [
      { evaluator: { kind: 'no response', reason: 'refused' } },
      'critical',
      ['The evaluator did not report its health'],
    ],
    [{ deliveries: { ...DELIVERIES, failed: 2 } }, 'warning', ['2 notifications failed']],
    [
      { deliveries: { ...DELIVERIES, retrying: [{ integration: 'db/slack/0', error: '503' }] } },
      'warning',
      ['Notifications to db/slack/0 are delayed'],
    ],
    [{ deliveries: null, shadow: { isReachable: true, checkedAt: TIME } }, 'ok', []],
    [{ shadow: { isReachable: false, checkedAt: TIME } }, 'critical', ["The shadow can't read Alertmanager"]],
    [{ redisUnavailableSinceMs: NOW_MS }, 'warning', ['Redis is unavailable']],
    [{ writeProblem: 'the disk is full: /data' }, 'warning', ["The state can't be saved"]],
  ])('judges situation %#', (changes, status, titles) => {
    const health = report(changes);
    expect([health.status, health.problems.map(({ title }) => title)]).toEqual([status, titles]);
  });

  it.each<[string, EvaluatorFacts, string[]]>([
    ['everything', reported(), ['targets', 'rules', 'configuration', 'notifications']],
    ['no targets', reported({ total: 0, up: 0 }), ['rules', 'configuration', 'notifications']],
    ['no evaluator', { kind: 'none' }, ['senders', 'configuration', 'notifications']],
  ])('leaves out the checks that do not apply, with %s', (_, evaluator, names) => {
    expect(report({ evaluator }).checks.map(({ name }) => name)).toEqual(names);
  });

  it.each<[TargetCount, string | undefined]>([
    [{ kind: 'counted', total: 9, down: 8, at: TIME }, 'ok'],
    [{ kind: 'counted', total: 9, down: 9, at: TIME }, 'critical'],
    [{ kind: 'counted', total: 0, down: 0, at: TIME }, undefined],
    [{ kind: 'unsupported' }, undefined],
    [{ kind: 'failed' }, undefined],
  ])('judges the targets of Prometheus by %j, without a banner', (targetCount, status) => {
    const { rules } = reported().health;
    const { checks, problems } = report({
      evaluator: { kind: 'reported', health: { rules, targets: null, targetCount } },
    });
    const statuses = ['targets', 'rules'].map((wanted) => checks.find(({ name }) => name === wanted)?.status);
    expect(statuses).toEqual([status, 'ok']);
    expect(problems.flatMap(({ downJobs = [] }) => downJobs)).toEqual([]);
  });

  it.each([
    ['a b c d', 598, 'Failing: a, b, c, and d. 598 other receivers have no failures.'],
    ['a b c d e f g h i j k', 1, 'h, i, and 2 more. 1 other receiver has no failures.'],
    ['a', 0, 'Failing: a. Tocsin'],
    ['a', null, 'Failing: a. There are too many failures to tell'],
  ])('names the failing receivers %s beside %s working ones', (names, working, text) => {
    const receivers = { failing: names.split(' '), working };
    for (const failure of [{ failed: 1 }, { retrying: [{ integration: 'a/slack/0', error: '503' }] }]) {
      const { problems } = report({ deliveries: { ...DELIVERIES, ...failure, receivers } });
      expect(problems[0]?.detail[0]).toContain(text);
    }
  });

  it('keeps the worst status of each hour for a day', () => {
    const reporter = new HealthReporter();
    reporter.report({ ...HEALTHY, evaluator: TARGET_DOWN }, NOW_MS);
    reporter.report(HEALTHY, NOW_MS + 60_000);
    const readHistory = (hours: number) => reporter.report(HEALTHY, NOW_MS + hours * HOUR_MS).checks[0]?.history;
    expect(readHistory(2)?.slice(-4)).toEqual([null, 'critical', null, 'ok']);
    expect(readHistory(24)).not.toContain('critical');
  });
});
