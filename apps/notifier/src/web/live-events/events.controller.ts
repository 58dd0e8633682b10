import { pipeline, Readable } from 'node:stream';
import { constants, createGzip } from 'node:zlib';
import { Controller, Get, Query, Req, Res } from '@nestjs/common';
import type { ValueMap } from '@tocsin/go/maps';
import { Caller, Requires } from '@tocsin/http/server/access/access.decorator';
import { toComparableLogin } from '@tocsin/http/server/access/access-config';
import type { Identity } from '@tocsin/http/server/access/identity';
import { ProblemError } from '@tocsin/http/server/http.errors';
import { acceptsGzip } from '@tocsin/http/server/negotiation';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { LiveFeedService } from './live-feed.service';

const HEADERS = {
  'Content-Type': 'text/event-stream; charset=utf-8',
  // Proxies must neither buffer nor compress the stream.
  'Cache-Control': 'no-store, no-transform',
  'X-Accel-Buffering': 'no',
};

/** A client that reads nothing for this long is disconnected. The feed sends something every 15 s. */
const STALLED_MS = 60_000;

/** `GET /api/tocsin/v1/events`: alerts, groups and silences as server-sent events: everything, then the changes. */
@Controller('api/tocsin/v1/events')
export class EventsController {
  constructor(private readonly feed: LiveFeedService) {}

  @Get()
  @Requires('viewer')
  @RouteFlags({ isUnlimited: true, isStream: true })
  @Operation({
    id: 'streamEvents',
    summary: 'Streams alerts, groups, and silences as server-sent events',
    isInternal: true,
    query: { after: 'ID of the last event `ready`: only later changes follow.' },
    events: {
      description:
        'The event `hello` with `Hello`, then `changes` with `Changes`, and `ready` whenever the client is up to date.',
      types: ['Hello', 'Changes'],
    },
  })
  async get(
    @Query() query: ValueMap,
    @Req() request: FastifyRequest,
    @Res() reply: FastifyReply,
    @Caller() { login, via }: Identity,
  ): Promise<void> {
    const lastId = query['after'] ?? request.headers['last-event-id'];
    const owner = via === 'anonymous' ? null : `${via} ${toComparableLogin(login)}`;
    const stream = await this.feed.open(typeof lastId === 'string' ? lastId : null, owner);
    if (stream === null) {
      throw new ProblemError({
        kind: 'overloaded',
        message: 'too many clients have the web UI open; close other tabs, or try again later',
      });
    }
    const isCompressed = acceptsGzip(request.headers['accept-encoding']);
    reply.hijack();
    reply.raw.writeHead(200, {
      ...HEADERS,
      ...(isCompressed && { 'Content-Encoding': 'gzip', Vary: 'Accept-Encoding' }),
    });
    const texts = Readable.from(stream.texts, { highWaterMark: 1 });
    reply.raw.setTimeout(STALLED_MS, () => texts.destroy());
    const onEnd = (): void => stream.close();
    // Each text is flushed, because the next one may take a while.
    if (isCompressed) pipeline(texts, createGzip({ level: 1, flush: constants.Z_SYNC_FLUSH }), reply.raw, onEnd);
    else pipeline(texts, reply.raw, onEnd);
  }
}
