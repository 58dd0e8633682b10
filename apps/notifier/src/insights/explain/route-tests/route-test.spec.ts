import { formatInputError } from '@tocsin/common/errors/input-errors';
import { describe, expect, it } from 'vitest';
import { type ActualRouteNotification, findDifferences, hasDifferences, type RouteTestOutcome } from './route-test';
import { parseRouteTests, type RouteTest } from './route-test.schema';

const startMs = Date.UTC(2026, 0, 5, 12);

function testThatExpects(expected: unknown): RouteTest {
  const parsed = parseRouteTests({
    tests: [{ name: 'x', alerts: [{ labels: { alertname: 'a' } }], expect: expected }],
  });
  if (!parsed.ok) throw new Error(parsed.errors.map(formatInputError).join('\n'));
  return parsed.tests[0] as RouteTest;
}

const a = { alertname: 'a', severity: 'critical' };
const b = { alertname: 'b' };

const notification = (overrides: Partial<ActualRouteNotification> = {}): ActualRouteNotification => ({
  atMs: startMs + 30_000,
  receiver: 'pager',
  status: 'firing',
  reason: 'first notification',
  alerts: [a],
  ...overrides,
});

const outcome: RouteTestOutcome = {
  receivers: ['pager', 'mail'],
  groups: [
    { receiver: 'pager', labels: { alertname: 'a' }, alerts: [a] },
    { receiver: 'mail', labels: {}, alerts: [a, b] },
  ],
  notifications: [notification(), notification({ atMs: startMs + 90_000, alerts: [a, b] })],
};

describe('a route test', () => {
  it.each<[string, unknown]>([
    ['the receivers in any order', { receivers: ['mail', 'pager'] }],
    ['some properties of each group', { groups: [{ receiver: 'mail' }, { labels: { alertname: 'a' } }] }],
    ['the alerts of a group', { groups: [{}, { alerts: ['b', { severity: 'critical' }] }] }],
    ['the times of notifications', { notifications: [{ at: '90s' }, { at: '2026-01-05T12:00:30Z' }] }],
    ['an alert that is in both notifications', { notifications: [{ alerts: [{}] }, { alerts: ['a', 'b'] }] }],
    ['an ambiguous notification first', { notifications: [{ receiver: 'pager' }, { at: '30s' }] }],
  ])('passes if it expects %s', (_, expected) => {
    expect(hasDifferences(findDifferences(testThatExpects(expected), outcome))).toBe(false);
  });

  it.each<[string, unknown]>([
    ['too few receivers', { receivers: ['mail'] }],
    ['too many receivers', { receivers: ['mail', 'pager', 'chat'] }],
    ['other group labels', { groups: [{ receiver: 'mail', labels: { x: 'y' } }, {}] }],
    ['too few group labels', { groups: [{ receiver: 'pager', labels: {} }, { receiver: 'mail' }] }],
    ['too few alerts of a group', { groups: [{ receiver: 'mail', alerts: ['a'] }, {}] }],
    ['another time', { notifications: [{ at: '30s' }, { at: '91s' }] }],
    ['too many notifications', { notifications: [{}, {}, {}] }],
    ['too few notifications', { notifications: [{}] }],
    ['no notifications', { notifications: [] }],
    ['another status', { notifications: [{ status: 'resolved' }, {}] }],
    ['another reason', { notifications: [{ reason: 'new alerts added' }, {}] }],
    ['an alert twice', { notifications: [{ alerts: ['a', 'a'] }, {}] }],
  ])('fails if it expects %s', (_, expected) => {
    expect(hasDifferences(findDifferences(testThatExpects(expected), outcome))).toBe(true);
  });
});

describe('findDifferences', () => {
  it('returns missing and extra notifications', () => {
    const test = testThatExpects({ notifications: [{ at: '30s' }, { at: '31s' }] });
    expect(findDifferences(test, outcome).notifications).toMatchObject({
      missing: [{ atMs: startMs + 31_000 }],
      extra: [{ atMs: startMs + 90_000 }],
    });
  });
});

describe('parseRouteTests', () => {
  const test = (fields: object) => ({
    tests: [{ name: 'x', alerts: [{ labels: a }], expect: { receivers: [] }, ...fields }],
  });

  it.each([
    ['no tests', { tests: [] }, 'tests: expected at least one test'],
    ['an unknown field', { ...test({}), test: [] }, 'test: unknown field'],
    ['an unknown field of a test', test({ alert: [] }), 'tests[0].alert: unknown field'],
    ['the field start instead of at', test({ start: '2026-01-05T12:00:00Z' }), 'tests[0].start: unknown field'],
    ['an unknown expectation', test({ expect: { receiver: [] } }), 'tests[0].expect.receiver: unknown field'],
    ['no alerts', test({ alerts: [] }), 'tests[0].alerts: expected at least one alert'],
    ['no expectation', test({ expect: {} }), 'tests[0].expect: expected receivers, groups or notifications'],
    [
      'a time after the end of the test',
      test({ alerts: [{ labels: { a: 'b' }, at: '2h' }] }),
      'tests[0].alerts[0].at: is outside of the scenario',
    ],
    [
      'an unknown status',
      test({ expect: { notifications: [{ status: 'on' }] } }),
      'tests[0].expect.notifications[0].status: expected firing or resolved',
    ],
    [
      'an alert that is neither a name nor labels',
      test({ expect: { groups: [{ alerts: [[]] }] } }),
      'tests[0].expect.groups[0].alerts[0]: expected an alertname or labels',
    ],
  ])('rejects %s', (_, content, error) => {
    const parsed = parseRouteTests(content);
    expect(parsed.ok ? [] : parsed.errors.map(formatInputError)).toEqual([error]);
  });
});
