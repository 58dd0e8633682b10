import { Module } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { Clock, machineClock } from '@tocsin/common/time/clock';
import { HttpServer } from '@tocsin/http/server/http-server';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type TimelineQueryResult, TimelineQueriesService, type TimelineQuery } from './timeline-queries.service';
import { TimelineSummariesService } from './timeline-summaries.service';
import { TimelineController } from './timeline.controller';

let questions: TimelineQuery[] = [];
let answer: TimelineQueryResult = { events: [], next: null, latest: null };
let server: HttpServer;
let url: string;

@Module({
  controllers: [TimelineController],
  providers: [
    { provide: TimelineSummariesService, useValue: {} },
    { provide: Clock, useValue: machineClock },
    {
      provide: TimelineQueriesService,
      useValue: {
        queryInTurn: async (question: TimelineQuery) => {
          questions.push(question);
          return answer;
        },
      },
    },
  ],
})
class TestModule {}

beforeAll(async () => {
  server = await HttpServer.create({ module: TestModule, log: nullLog });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  url = `http://127.0.0.1:${port}/api/tocsin/v1/timeline`;
});
beforeEach(() => (questions = []));
afterAll(() => server.close());

const get = async (query: string) => {
  const response = await fetch(url + query);
  return { status: response.status, text: await response.text() };
};

describe('GET /api/tocsin/v1/timeline', () => {
  it('returns the newest 100 events without parameters', async () => {
    await get('');
    expect(questions).toEqual([
      {
        fingerprint: null,
        group: null,
        receiver: null,
        integration: null,
        kinds: null,
        matchers: [],
        fromMs: null,
        toMs: null,
        limit: 100,
        before: null,
        after: null,
      },
    ]);
  });

  it('filters by its parameters', async () => {
    const parameters = {
      fingerprint: '0123456789abcdef',
      group: 'g',
      receiver: 'team "a"',
      integration: 'team/webhook/0',
      kind: 'failed,delivered',
      filter: '{severity="critical"}',
      from: '2026-01-01T00:00:00Z',
      to: '2026-01-01T01:00:00+01:00',
      limit: '7',
      before: '12-3.4',
      after: '11-0',
    };
    await get(`?${new URLSearchParams(parameters).toString()}`);
    expect(questions).toEqual([
      {
        fingerprint: '0123456789abcdef',
        group: 'g',
        receiver: 'team "a"',
        integration: 'team/webhook/0',
        kinds: ['failed', 'delivered'],
        matchers: [expect.objectContaining({ name: 'severity', op: '=', value: 'critical' })],
        fromMs: Date.UTC(2026, 0, 1),
        toMs: Date.UTC(2026, 0, 1),
        limit: 7,
        before: { batch: '12-3', line: 4 },
        after: '11-0',
      },
    ]);
  });

  it('returns events with RFC 3339 times and IDs, without their state', async () => {
    answer = {
      events: [
        {
          cursor: { batch: '7', line: 2 },
          event: {
            atMs: Date.UTC(2026, 0, 1),
            kind: 'verdict',
            group: 'g',
            message: 'x',
            detail: { verdict: 'due' },
            state: { key: 'k', value: 'v' },
          },
        },
      ],
      next: { batch: '7', line: 2 },
      latest: '8',
    };
    const { status, text } = await get('');
    expect(status).toBe(200);
    expect(JSON.parse(text)).toEqual({
      events: [
        {
          id: '7.2',
          at: '2026-01-01T00:00:00.000Z',
          kind: 'verdict',
          group: 'g',
          message: 'x',
          detail: { verdict: 'due' },
        },
      ],
      next: '7.2',
      latest: '8',
    });
  });

  it.each([
    ['?fingerprint=xyz', "parameter fingerprint: expected a fingerprint of 16 hex digits, got 'xyz'"],
    ['?from=', "parameter from: expected a time such as 2026-01-31T12:00:00Z, got ''"],
    ['?to=tomorrow', "parameter to: expected a time such as 2026-01-31T12:00:00Z, got 'tomorrow'"],
    ['?limit=0', "parameter limit: expected a number from 1 to 1000, got '0'"],
    ['?limit=1001', "parameter limit: expected a number from 1 to 1000, got '1001'"],
    ['?limit=1e2', "parameter limit: expected a number from 1 to 1000, got '1e2'"],
    ['?after=7.2', "parameter after: expected `latest` of an earlier response, got '7.2'"],
    ['?before=x', "parameter before: expected `next` of the previous page, got 'x'"],
    [
      '?kind=toString',
      "parameter kind: expected one or several of received, rejected, verdict, attempt, delivered, failed, warning, acknowledgement, silence, config, cluster, system, got 'toString'",
    ],
    ['?filter=a', `parameter filter: expected matchers such as {severity="critical"}, got 'a'`],
    ['?group=a&group=b', 'parameter group: given more than once'],
    [
      '?since=1h',
      'unknown parameter since; available: fingerprint, group, receiver, integration, filter, kind, from, to, limit, before, after, lastFiring',
    ],
  ])('rejects %s', async (query, message) => {
    expect(await get(query)).toEqual({ status: 400, text: `${message}\n` });
    expect(questions).toEqual([]);
  });
});
