import { AsyncLocalStorage } from 'node:async_hooks';
import { Body, Controller, Get, Module, Post, Res } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import type { FastifyReply } from 'fastify';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Open } from './access/access.decorator';
import { HttpServer } from './http-server';
import type { TracedRequest } from './request-spans';
import { RouteFlags } from './route-flags.controller';
import { createBaseModule } from './testing/base-module';

const underWay = new AsyncLocalStorage<string>();
let seen: (string | undefined)[] = [];

@Controller()
class ThingsController {
  @Post('api/v2/things')
  @Open()
  @RouteFlags({ maxBodyBytes: 1_000_000 })
  async post(@Body() _body: unknown, @Res() reply: FastifyReply): Promise<void> {
    seen.push(underWay.getStore());
    await Promise.resolve();
    seen.push(underWay.getStore());
    void reply.status(200).send();
  }

  @Get('api/v2/thing/:id')
  @Open()
  get(@Res() reply: FastifyReply): void {
    seen.push(underWay.getStore());
    void reply.status(418).send();
  }

  @Get('slow')
  @Open()
  slow(): Promise<void> {
    seen.push('slow');
    return new Promise(() => {});
  }
}

const base = createBaseModule({ notReadyBecause: () => null }, { reload: async () => ({ ok: true }) });

@Module({ imports: [base], controllers: [ThingsController] })
class ThingsModule {}

let server: HttpServer;
let url: string;
let begun: TracedRequest[];
let ended: (number | null)[];

beforeEach(async () => {
  seen = [];
  begun = [];
  ended = [];
  server = await HttpServer.create({
    module: ThingsModule,
    log: nullLog,
    jsonBase: '/api/v2',
    routePrefix: '/x',
    spans: {
      begin(request) {
        begun.push(request);
        if (request.headers['x-untraced']) return null;
        const name = `${request.method} ${request.route}`;
        return { run: (work) => underWay.run(name, work), end: (status) => void ended.push(status) };
      },
    },
  });
  url = `http://127.0.0.1:${(await server.listen({ host: '127.0.0.1', port: 0 })).port}/x`;
});

afterEach(() => server.close(0));

describe('HttpServer with tracing', () => {
  it('runs handlers in the context of the span, even after a body', async () => {
    const headers = { 'content-type': 'application/json', traceparent: 'abc' };
    await fetch(`${url}/api/v2/things`, { method: 'POST', headers, body: JSON.stringify('x'.repeat(200_000)) });
    expect(seen).toEqual(['POST /x/api/v2/things', 'POST /x/api/v2/things']);
    expect(begun[0]?.headers).toMatchObject({ traceparent: 'abc' });
    await expect.poll(() => ended).toEqual([200]);
  });

  it('reports path pattern and status', async () => {
    await fetch(`${url}/api/v2/thing/7`);
    expect(seen).toEqual(['GET /x/api/v2/thing/:id']);
    await expect.poll(() => ended).toEqual([418]);
  });

  it('traces rejected requests', async () => {
    await fetch(`${url}/api/v2/nowhere`);
    await expect.poll(() => ended).toEqual([404]);
  });

  it('ends the span when the client disconnects', async () => {
    const gone = new AbortController();
    const answer = fetch(`${url}/slow`, { signal: gone.signal });
    await expect.poll(() => seen).toEqual(['slow']);
    gone.abort();
    await expect(answer).rejects.toThrow();
    await expect.poll(() => ended).toEqual([null]);
  });

  it('serves requests without a span', async () => {
    await fetch(`${url}/api/v2/thing/7`, { headers: { 'x-untraced': 'yes' } });
    expect(seen).toEqual([undefined]);
    expect(ended).toEqual([]);
  });
});
