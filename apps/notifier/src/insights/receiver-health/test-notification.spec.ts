import { describe, expect, it } from 'vitest';
import { aNotifiedAlert } from '../../receivers/integration.contract';
import {
  buildResolvedNotification,
  buildTestNotification,
  isResolvedAfterwards,
  type TestRequest,
} from './test-notification';

const nowMs = Date.UTC(2026, 0, 5, 12);
const aRequest = (overrides: Partial<TestRequest> = {}): TestRequest => ({
  labels: {},
  annotations: {},
  status: 'firing',
  integration: null,
  resolve: null,
  ...overrides,
});
const build = (overrides: Partial<TestRequest> = {}, receiver = 'team') =>
  buildTestNotification(aRequest(overrides), receiver, nowMs);

describe('buildTestNotification', () => {
  it('marks group, labels and annotations as a test', () => {
    const { alerts, ...rest } = build();
    expect(rest).toEqual({
      reason: 'first notification',
      sequence: nowMs,
      groupKey: expect.stringMatching(/^\{\}:\{tocsin_test="team\/[\da-f]{16}"\}$/),
      groupLabels: { alertname: 'TocsinTest', tocsin_test: 'TEST' },
      routeLabels: {},
      receiverData: {},
      previous: null,
    });
    expect(alerts).toEqual([
      aNotifiedAlert({
        fingerprint: expect.stringMatching(/^[\da-f]{16}$/),
        labels: { alertname: 'TocsinTest', tocsin_test: 'TEST' },
        annotations: {
          summary: '[TEST] Test of receiver team',
          tocsin_test: 'This is a test notification. No action is needed.',
        },
        startsAtMs: nowMs,
        endsAtMs: 0,
        generatorURL: '',
      }),
    ]);
  });

  it('uses the given labels, but keeps the mark', () => {
    const labels = { alertname: 'X', severity: 'page', tocsin_test: 'no' };
    expect(build({ labels }).alerts[0]?.labels).toEqual({ alertname: 'X', severity: 'page', tocsin_test: 'TEST' });
  });

  it.each([
    ['Disk is full', '[TEST] Disk is full'],
    ['[TEST] Disk is full', '[TEST] Disk is full'],
  ])('turns the summary %j into %j', (summary, expected) => {
    expect(build({ annotations: { summary, b: 'c' } }).alerts[0]?.annotations).toMatchObject({
      summary: expected,
      b: 'c',
    });
  });

  it('builds a resolved notification for the status resolved', () => {
    const { reason, alerts } = build({ status: 'resolved' });
    expect(reason).toBe('all alerts resolved');
    expect(alerts[0]).toMatchObject({ startsAtMs: nowMs - 60_000, endsAtMs: nowMs });
  });

  it('gives each receiver and label set a group key, whatever the status', () => {
    const key = (labels: TestRequest['labels'], receiver?: string) => build({ labels }, receiver).groupKey;
    expect(new Set([key({}), key({ a: 'b' }), key({}, 'other'), key({})]).size).toBe(3);
    expect(build({ status: 'resolved' }).groupKey).toBe(build().groupKey);
  });
});

describe('buildResolvedNotification', () => {
  it('resolves the alerts that were sent, with the data that the integration returned', () => {
    const sent = build();
    const [alert] = sent.alerts;
    expect(buildResolvedNotification(sent, { ts: '1' }, nowMs)).toEqual({
      ...sent,
      reason: 'all alerts resolved',
      sequence: nowMs + 1,
      alerts: [{ ...alert, endsAtMs: nowMs + 1 }],
      receiverData: { ts: '1' },
      previous: {
        sequence: nowMs,
        atMs: nowMs,
        firing: [alert?.fingerprint],
        resolved: [],
        receiverData: { ts: '1' },
      },
    });
  });
});

describe('isResolvedAfterwards', () => {
  it.each([
    ['pagerduty', {}, true],
    ['opsgenie', {}, true],
    ['victorops', {}, true],
    ['jira', {}, true],
    ['incidentio', {}, true],
    ['slack', {}, false],
    ['slack', { resolve: true }, true],
    ['pagerduty', { resolve: false }, false],
    ['pagerduty', { status: 'resolved' as const }, false],
  ])('for %s and %j is %s', (kind, request, expected) =>
    expect(isResolvedAfterwards(aRequest(request), kind)).toBe(expected),
  );
});
