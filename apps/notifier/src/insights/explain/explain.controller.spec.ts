import { Module } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { HttpServer } from '@tocsin/http/server/http-server';
import type { Labels } from '@tocsin/labels/label-set';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { aRoute } from '../../app/testing/a-config';
import { buildRouteTree } from '../../routing/route';
import { DEFAULT_LIMITS } from '../../receivers/delivery';
import { NO_RECORD } from '../../storage/notifications/notification-record';
import { ExplainController } from './explain.controller';
import { ExplainService } from './explain.service';
import type { Explanation } from './explanation';

const startMs = Date.UTC(2026, 0, 5, 12);
const { root } = buildRouteTree(aRoute({ receiver: 'chat' }));

const integration = {
  kind: 'webhook',
  receiver: 'chat',
  sendResolved: true,
  onMuted: 'ignore',
  limits: DEFAULT_LIMITS,
  escalation: null,
  isOwn: true,
  isOffDuty: false,
  firstPage: null,
  maxAlerts: 0,
  isBeyondMaxAlerts: false,
  nextAttemptMs: null,
  gate: null,
} as const;

const explanation: Explanation = {
  nowMs: startMs,
  labels: { alertname: 'a' },
  fingerprint: 'f',
  alert: null,
  isFiring: false,
  rules: { kind: 'not asked' },
  matching: [{ labels: { alertname: 'a', c: 'd' }, state: 'pending' }],
  similar: null,
  past: [],
  rejection: null,
  data: null,
  latePush: null,
  pendingPeriods: null,
  similarRule: null,
  unlistedRuleFile: null,
  later: null,
  earlier: null,
  hints: [],
  onCall: {
    escalationPolicies: new Map(),
    people: [],
    schedules: [],
    routes: { root, partition: '', byId: new Map(), idByHash: new Map() },
  },
  configs: null,
  ended: null,
  route: {
    id: root.id,
    receiver: root.receiver,
    outcome: 'matched',
    matchers: [{ matcher: 'a="b"', matches: true }],
    notifies: true,
    continue: root.continue,
    routes: [],
  },
  inhibition: { rule: '#1', equal: ['b'], fingerprint: 'g', labels: { alertname: 'b' } },
  silences: [
    {
      id: 's',
      matcherSets: [[{ name: 'a', op: '=~', value: 'b"' }]],
      startsAtMs: startMs,
      endsAtMs: startMs + 1_000,
      updatedAtMs: startMs,
      createdBy: 'jane',
      comment: 'known',
      annotations: {},
    },
  ],
  groups: [
    {
      group: { id: 'i', route: root, labels: {}, key: '{}:{}' },
      members: 2,
      timeMute: { kind: 'mute_time_interval', names: ['night'], timeZones: ['UTC'], endMs: startMs + 60_000 },
      nextFlushMs: startMs + 1,
      timer: 'group_wait',
      exists: true,
      acknowledgement: null,
      isStillSent: true,
      escalationText: [],
      pages: [],
      effect: 'notifies',
      paging: null,
      uncovered: [],
      integrations: [
        { ...integration, key: 'chat/webhook/0', verdict: 'muted', record: NO_RECORD, nextRepeatMs: null },
        {
          ...integration,
          key: 'chat/webhook/1',
          verdict: 'first notification',
          record: { ...NO_RECORD, lastNotified: { sequence: 1, atMs: startMs, firing: ['f'], resolved: [] } },
          nextRepeatMs: startMs + 2,
        },
      ],
    },
  ],
};

let calls: [Labels, number | null, boolean][] = [];
let server: HttpServer;
let url: string;

@Module({
  controllers: [ExplainController],
  providers: [
    {
      provide: ExplainService,
      useValue: {
        explain: async (labels: Labels, atMs: number | null, isExact: boolean) => {
          calls.push([labels, atMs, isExact]);
          return explanation;
        },
      },
    },
  ],
})
class TestModule {}

beforeAll(async () => {
  server = await HttpServer.create({ module: TestModule, log: nullLog });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  url = `http://127.0.0.1:${port}/api/tocsin/v1/explain`;
});
beforeEach(() => (calls = []));
afterAll(() => server.close());

const post = async (body: string) => {
  const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
  return { status: response.status, text: await response.text() };
};

describe('POST /api/tocsin/v1/explain', () => {
  it('explains the alert with these labels, except empty ones, now or at the given time', async () => {
    await post('{"labels":{"alertname":"a","b":""},"exact":true}');
    await post('{"labels":{"alertname":"a"},"at":"2026-01-05T13:00:00+01:00"}');
    expect(calls).toEqual([
      [{ alertname: 'a' }, null, true],
      [{ alertname: 'a' }, startMs, false],
    ]);
  });

  it('returns the explanation with RFC 3339 times', async () => {
    const { status, text } = await post('{"labels":{"alertname":"a"}}');
    expect(status).toBe(200);
    expect(JSON.parse(text)).toEqual({
      at: '2026-01-05T12:00:00.000Z',
      fingerprint: 'f',
      labels: { alertname: 'a' },
      summary: { sentence: 'Not firing.', parts: ['Not firing.'] },
      notes: [],
      firing: { sentence: 'Not firing.', parts: ['Not firing.'] },
      matching: [{ labels: { alertname: 'a', c: 'd' }, state: 'pending' }],
      answers: ['chat/webhook/0', 'chat/webhook/1'].map((integration) => ({
        receiver: 'chat',
        integration,
        group: 'i',
        state: 'not firing',
        sentence:
          'If it fired now, no notification would be sent: inhibited while b fires (rule #1, both without b); ' +
          'also muted by time interval night until 12:01 UTC (1m); also silenced until 12:00:01 (1s) by jane: "known".',
        parts: [
          'If it fired now, no notification would be sent: inhibited while ',
          { text: 'b', alert: 'g' },
          ' fires (rule #1, both without b); also muted by time interval night until ',
          { time: '2026-01-05T12:01:00.000Z' },
          ' (1m); also ',
          { text: 'silenced', silence: 's' },
          ' until ',
          { time: '2026-01-05T12:00:01.000Z' },
          ' (1s) by jane: "known".',
        ],
      })),
      alert: null,
      route: {
        id: root.id,
        receiver: 'chat',
        outcome: 'matched',
        notifies: true,
        continue: false,
        matchers: [{ matcher: 'a="b"', matches: true }],
        routes: [],
      },
      inhibitedBy: { rule: '#1', equal: ['b'], fingerprint: 'g', labels: { alertname: 'b' } },
      silencedBy: [
        {
          id: 's',
          matchers: ['{a=~"b\\""}'],
          createdBy: 'jane',
          comment: 'known',
          startsAt: '2026-01-05T12:00:00.000Z',
          endsAt: '2026-01-05T12:00:01.000Z',
        },
      ],
      groups: [
        {
          id: 'i',
          key: '{}:{}',
          labels: {},
          receiver: 'chat',
          alerts: 2,
          exists: true,
          nextFlush: '2026-01-05T12:00:00.001Z',
          mutedByTime: {
            kind: 'mute_time_interval',
            intervals: ['night'],
            timeZones: ['UTC'],
            until: '2026-01-05T12:01:00.000Z',
          },
          integrations: [
            {
              integration: 'chat/webhook/0',
              verdict: 'muted',
              lastNotified: null,
              pending: null,
              lastFailed: null,
              nextRepeat: null,
            },
            {
              integration: 'chat/webhook/1',
              verdict: 'first notification',
              lastNotified: { at: '2026-01-05T12:00:00.000Z', firing: ['f'], resolved: [] },
              pending: null,
              lastFailed: null,
              nextRepeat: '2026-01-05T12:00:00.002Z',
            },
          ],
        },
      ],
    });
  });

  it.each([
    ['', 'expected a JSON object, got no body'],
    ['[', 'the body is not JSON: Unexpected end of JSON input'],
    ['{}', 'labels: expected an object'],
    ['{"labels":{}}', 'labels: expected at least one label with a value'],
    ['{"labels":{"a":1}}', 'labels.a: expected a string, got a number'],
    ['[]', 'expected an object, got a list'],
    [
      '{"labels":{"a":"b"},"at":"5m"}',
      "at: expected a time such as '2026-01-31 12:00' or 2026-01-31T12:00:00Z, got '5m'",
    ],
    ['{"labels":{"a":"b"},"when":"5m"}', 'when: unknown field'],
  ])('rejects %s', async (body, message) => {
    expect(await post(body)).toEqual({ status: 400, text: `${message}\n` });
    expect(calls).toEqual([]);
  });
});
