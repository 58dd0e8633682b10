import { Controller, Get, Query, Res } from '@nestjs/common';
import type * as api from '@tocsin/api/timeline';
import type { TimelineKind } from '@tocsin/api/timeline';
import { Clock } from '@tocsin/common/time/clock';
import { parseRfc3339 } from '@tocsin/go/time/rfc3339';
import { sendJson } from '@tocsin/http/server/error.filter';
import { queryMatchers } from '@tocsin/labels/matchers/matcher';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import type { FastifyReply } from 'fastify';
import * as z from 'zod';
import { checkFilterLength } from '../requests/query.schema';
import { limitParameter, parameter, parseQuery, textParameter } from '../requests/request.schema';
import { eventJson } from './event-json';
import { type TimelineAnswer, TimelineQueriesService } from './timeline-queries.service';
import { formatCursor, isBatchId, parseCursor } from './timeline-query';

const KINDS: Readonly<Record<TimelineKind, true>> = {
  received: true,
  rejected: true,
  verdict: true,
  attempt: true,
  delivered: true,
  'dead-letter': true,
  acknowledgement: true,
  silence: true,
  config: true,
  cluster: true,
  system: true,
};

const timeParameter = parameter('a time such as 2026-01-31T12:00:00Z', (text) => {
  const parsed = parseRfc3339(text);
  return parsed.ok && text !== '' ? parsed.ms : null;
});

const matchersParameter = parameter('matchers such as {severity="critical"}', (text) => {
  checkFilterLength(text);
  const parsed = parseMatchers(text, 'fallback', 'unchecked');
  return parsed.ok ? parsed.matchers : null;
});

const timelineQuery = z.strictObject({
  fingerprint: parameter('a fingerprint of 16 hex digits', (text) => (/^[\da-f]{16}$/.test(text) ? text : null)),
  group: textParameter,
  receiver: textParameter,
  integration: textParameter,
  filter: matchersParameter,
  kind: parameter(`one or several of ${Object.keys(KINDS).join(', ')}`, (text) => {
    const kinds = text.split(',');
    return kinds.every((kind) => Object.hasOwn(KINDS, kind)) ? (kinds as TimelineKind[]) : null;
  }),
  from: timeParameter,
  to: timeParameter,
  limit: limitParameter,
  before: parameter('`next` of the previous page', parseCursor),
  after: parameter('`latest` of an earlier answer', (text) => (isBatchId(text) ? text : null)),
});

const historyQuery = timelineQuery
  .omit({ group: true, receiver: true, integration: true, before: true, after: true })
  .extend({ text: textParameter, people: parameter('true', (text) => text === 'true' || null) });

/** `GET /api/tocsin/v1/timeline`: the notification history, newest first. */
@Controller('api/tocsin/v1/timeline')
export class TimelineController {
  constructor(
    private readonly queries: TimelineQueriesService,
    private readonly clock: Clock,
  ) {}

  @Get()
  async get(@Query() query: unknown, @Res() reply: FastifyReply): Promise<void> {
    const { from, to, kind, filter, ...rest } = parseQuery(query, timelineQuery);
    const question = { ...rest, kinds: kind, matchers: queryMatchers(filter ?? []), fromMs: from, toMs: to };
    sendJson(reply, timelineJson(await this.queries.query(question)));
  }

  @Get('history')
  async history(@Query() query: unknown, @Res() reply: FastifyReply): Promise<void> {
    const { from, to, kind, filter, people, ...rest } = parseQuery(query, historyQuery);
    const matchers = queryMatchers(filter ?? []);
    const question = { ...rest, kinds: kind, matchers, fromMs: from, toMs: to, isPeopleOnly: !!people };
    sendJson(reply, await this.queries.history(question, this.clock.nowMs()));
  }

  /** Counts the notifications of the last 24 hours. */
  @Get('notifications')
  async notifications(@Res() reply: FastifyReply): Promise<void> {
    sendJson(reply, await this.queries.countNotifications(this.clock.nowMs()));
  }
}

function timelineJson({ events, next, latest }: TimelineAnswer): api.TimelinePage {
  return {
    events: events.map(({ cursor, event }) => ({ id: formatCursor(cursor), ...eventJson(event) })),
    next: next === null ? null : formatCursor(next),
    latest,
  };
}
