import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import {
  Body,
  ConflictException,
  Controller,
  ForbiddenException,
  Get,
  InternalServerErrorException,
  Module,
  NotFoundException,
  Post,
  Res,
  UnauthorizedException,
  UseGuards,
} from '@nestjs/common';
import { AppError } from '@tocsin/common/errors/app-error';
import { STORAGE_FULL, STORAGE_WRITE_FAILED } from '@tocsin/common/errors/disk.errors';
import { type Log, type LogFields, nullLog } from '@tocsin/common/log/log';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { machineClock } from '@tocsin/common/time/clock';
import type { FastifyReply } from 'fastify';
import { afterEach, describe, expect, it } from 'vitest';
import { Open } from './access/access.decorator';
import { sendJson } from './error.filter';
import type { HttpServerOptions } from './http-server-options';
import { HttpServer } from './http-server';
import { type Problem, ProblemError } from './http.errors';
import { RouteFlags } from './route-flags.controller';
import { createBaseModule } from './testing/base-module';
import { openWebAccessControl } from './web-access-control';

const seen: { problem: Problem | Error; body?: unknown; release?: () => void } = { problem: new Error() };

@Controller()
class ThingsController {
  @Get('api/v2/things')
  @Open()
  get(): never {
    throw seen.problem instanceof Error ? seen.problem : new ProblemError(seen.problem);
  }

  @Post('api/v2/things')
  @Open()
  post(@Body() body: unknown, @Res() reply: FastifyReply): void {
    seen.body = body;
    void reply.status(200).send();
  }

  @Get('api/v2/thing/:id')
  @Open()
  thing(@Res() reply: FastifyReply): void {
    sendJson(reply, { thing: 1 });
  }

  @Post('api/v2/large')
  @Open()
  @RouteFlags({ maxBodyBytes: 1_000_000 })
  large(@Body() body: unknown, @Res() reply: FastifyReply): void {
    this.post(body, reply);
  }

  @Get('guarded')
  @Open()
  @UseGuards({ canActivate: () => false })
  guarded(): string {
    return 'secret';
  }

  @Post('expensive')
  @Open()
  @RouteFlags({ isReadOnly: true, rejectsOtherOrigins: true })
  expensive(): void {}

  @Post('query')
  @Open()
  @RouteFlags({ isReadOnly: true })
  query(@Res() reply: FastifyReply): void {
    void reply.status(201).send();
  }

  @Post('signed')
  @Open()
  @RouteFlags({ allowsOtherOrigins: true })
  signed(@Res() reply: FastifyReply): void {
    void reply.status(201).send();
  }

  @Get('plain')
  @Open()
  plain(): never {
    return this.get();
  }

  @Get('slow')
  @Open()
  async slow(@Res() reply: FastifyReply): Promise<void> {
    await new Promise<void>((resolve) => (seen.release = resolve));
    void reply.send('done');
  }
}

const state = { notReady: null as string | null, reload: { ok: true } as { ok: true } | { ok: false; error: string } };
const base = createBaseModule({ notReadyBecause: () => state.notReady }, { reload: async () => state.reload });

@Module({ imports: [base], controllers: [ThingsController] })
class ThingsModule {}

let server: HttpServer;
let url = '';

async function start(options: Partial<HttpServerOptions> = {}): Promise<void> {
  server = await HttpServer.create({ module: ThingsModule, log: nullLog, jsonBase: '/api/v2', ...options });
  url = `http://127.0.0.1:${(await server.listen({ host: '127.0.0.1', port: 0 })).port}${options.routePrefix ?? ''}`;
}

async function call(method: string, path: string, init: { headers?: Record<string, string>; body?: string } = {}) {
  const response = await fetch(url + path, { method, redirect: 'manual', ...init });
  const { status, headers } = response;
  return {
    status,
    type: headers.get('content-type'),
    allow: headers.get('allow'),
    headers,
    text: await response.text(),
  };
}

afterEach(() => {
  delete seen.release;
  return server.close();
});

const json = 'application/json';
const plain = 'text/plain; charset=utf-8';
const unsupportedType = (type: string) =>
  `{"code":415,"message":"unsupported media type \\"${type}\\", only [application/json] are allowed"}`;

describe('HttpServer, for framework errors below jsonBase,', () => {
  it.each([
    [
      'an unknown path',
      'GET',
      '/api/v2/nope',
      {},
      404,
      null,
      '{"code":404,"message":"path /api/v2/nope was not found"}',
    ],
    ['the base itself', 'GET', '/api/v2/', {}, 404, null, '{"code":404,"message":"path /api/v2/ was not found"}'],
    [
      'another method',
      'PUT',
      '/api/v2/things',
      {},
      405,
      'GET,POST',
      '{"code":405,"message":"method PUT is not allowed, but [GET,POST] are"}',
    ],
    [
      'another method of a path with a parameter',
      'PATCH',
      '/api/v2/thing/1',
      {},
      405,
      'GET',
      '{"code":405,"message":"method PATCH is not allowed, but [GET] are"}',
    ],
    [
      'OPTIONS that is no preflight',
      'OPTIONS',
      '/api/v2/things',
      {},
      405,
      'GET,POST',
      '{"code":405,"message":"method OPTIONS is not allowed, but [GET,POST] are"}',
    ],
    [
      'another body',
      'POST',
      '/api/v2/things',
      { headers: { 'content-type': 'text/plain' }, body: 'x' },
      415,
      null,
      unsupportedType('text/plain'),
    ],
    [
      'another body on an unknown path',
      'POST',
      '/api/v2/nope',
      { headers: { 'content-type': 'text/plain' }, body: 'x' },
      404,
      null,
      '{"code":404,"message":"path /api/v2/nope was not found"}',
    ],
    [
      'another answer',
      'GET',
      '/api/v2/thing/1',
      { headers: { accept: 'text/html' } },
      406,
      null,
      '{"code":406,"message":"unsupported media type requested, only [application/json] are available"}',
    ],
  ] as const)('%s', async (_, method, path, init, status, allow, text) => {
    await start();
    expect(await call(method, path, init)).toMatchObject({ status, type: json, allow, text });
  });
});

describe('HttpServer, for errors of handlers,', () => {
  it.each<[Problem | Error, number, string | null, string]>([
    [{ kind: 'bad-request', message: 'bad matcher format: "x"' }, 400, json, '"bad matcher format: \\"x\\""\n'],
    [
      { kind: 'unreadable-body', name: 'alerts', reason: 'unexpected EOF' },
      400,
      json,
      '{"code":400,"message":"parsing alerts body from \\"\\" failed, because unexpected EOF"}',
    ],
    [
      { kind: 'required', where: '0.labels in body' },
      422,
      json,
      '{"code":602,"message":"0.labels in body is required"}',
    ],
    [
      { kind: 'wrong-format', where: '0.generatorURL in body', format: 'uri', value: 'é\n' },
      422,
      json,
      '{"code":601,"message":"0.generatorURL in body must be of type uri: \\"é\\\\n\\""}',
    ],
    [{ kind: 'no-such-thing' }, 404, null, ''],
    [{ kind: 'not-found', message: 'why' }, 404, json, '"why"\n'],
    [{ kind: 'unavailable', message: 'not now' }, 503, json, '"not now"\n'],
    [new Error('connect ECONNREFUSED 127.0.0.1:6379'), 503, json, '"Redis is unavailable"\n'],
    [
      new Error("OOM command not allowed when used memory > 'maxmemory'."),
      503,
      json,
      '"Redis does not accept writes"\n',
    ],
    [new AppError(STORAGE_FULL, 'the disk is full'), 503, json, '"the disk is full"\n'],
    [new AppError(STORAGE_WRITE_FAILED, 'nothing is kept'), 503, json, '"nothing is kept"\n'],
    [new Error('password in here'), 500, json, '"internal error, see the log"\n'],
  ])('%j', async (problem, status, type, text) => {
    await start();
    seen.problem = problem;
    expect(await call('GET', '/api/v2/things')).toMatchObject({ status, type, text });
  });

  it('responds with plain text elsewhere', async () => {
    await start();
    seen.problem = { kind: 'bad-request', message: 'no' };
    expect(await call('GET', '/plain')).toMatchObject({ status: 400, type: plain, text: 'no\n' });
  });
});

describe('HttpServer, for plain routes,', () => {
  it.each([
    ['GET', '/nope', 404, null, '404 page not found\n'],
    ['GET', '/-/reload', 405, 'OPTIONS, POST', 'Method Not Allowed\n'],
    ['PUT', '/-/reload', 405, 'OPTIONS, POST', 'Method Not Allowed\n'],
    ['POST', '/-/healthy', 405, 'GET, HEAD, OPTIONS', 'Method Not Allowed\n'],
    ['OPTIONS', '/metrics', 200, 'GET, OPTIONS', ''],
    ['GET', '/-/healthy', 200, null, 'OK'],
    ['HEAD', '/-/healthy', 200, null, ''],
    ['GET', '/-/ready', 200, null, 'OK'],
    ['HEAD', '/-/ready', 200, null, ''],
  ])('%s %s', async (method, path, status, allow, text) => {
    await start();
    state.notReady = null;
    expect(await call(method, path)).toMatchObject({ status, allow, text });
  });

  it('is healthy, but not ready until the state is loaded', async () => {
    await start();
    state.notReady = 'state is being loaded';
    expect(await call('GET', '/-/ready')).toMatchObject({ status: 503, text: 'state is being loaded\n' });
    expect(await call('HEAD', '/-/ready')).toMatchObject({ status: 503 });
    expect(await call('GET', '/-/healthy')).toMatchObject({ status: 200 });
  });

  it('reloads with any body', async () => {
    await start();
    state.reload = { ok: true };
    expect(await call('POST', '/-/reload', { body: 'x' })).toMatchObject({ status: 200, type: null, text: '' });
    state.reload = { ok: false, error: 'no route' };
    expect(await call('POST', '/-/reload')).toMatchObject({
      status: 500,
      type: plain,
      text: 'failed to reload config: no route\n',
    });
  });

  it.each(['', '/am'])('has a home page at the root of %j', async (routePrefix) => {
    await start({ routePrefix });
    for (const path of ['', '/']) {
      const { status, type, headers, text } = await call('GET', path);
      expect([status, type]).toEqual([200, 'text/html; charset=utf-8']);
      expect(headers.get('content-security-policy')).toBe("default-src 'none'");
      const [, href = ''] = /href="([^"]+)"/.exec(text) ?? [];
      expect((await fetch(new URL(href, url + path))).url).toBe(`${url}/-/ready`);
    }
  });

  it('serves metrics', async () => {
    await start();
    expect(await call('GET', '/metrics')).toMatchObject({ status: 200, type: expect.stringContaining('text/plain') });
    const packed = (await call('GET', '/metrics', { headers: { 'accept-encoding': 'gzip' } })).headers;
    expect(packed.get('content-encoding')).toBe('gzip');
    const plainly = (await call('GET', '/metrics', { headers: { 'accept-encoding': 'identity' } })).headers;
    expect(plainly.has('content-encoding')).toBe(false);
  });
});

describe('HttpServer, with the tools of NestJS,', () => {
  it('responds with 403 if a guard rejects the request', async () => {
    await start();
    expect(await call('GET', '/guarded')).toMatchObject({ status: 403, text: 'Forbidden resource\n' });
  });

  it.each([
    [401, new UnauthorizedException('log in'), 'log in'],
    [403, new ForbiddenException('not for you'), 'not for you'],
    [404, new NotFoundException('no such note'), 'no such note'],
    [409, new ConflictException('it exists'), 'it exists'],
    [500, new InternalServerErrorException('secret'), 'internal error, see the log'],
  ])('keeps the status %i of an exception', async (status, error, text) => {
    await start();
    seen.problem = error;
    expect(await call('GET', '/plain')).toMatchObject({ status, text: `${text}\n` });
  });

  it('keeps pages of other origins from a read-only route that asks for it', async () => {
    await start();
    const headers = { origin: 'https://other.example', 'sec-fetch-site': 'cross-site' };
    expect(await call('POST', '/query', { headers })).toMatchObject({ status: 201 });
    expect(await call('POST', '/expensive', { headers })).toMatchObject({ status: 403 });
  });
});

describe('HttpServer, for JSON bodies,', () => {
  const headers = { 'content-type': 'application/json; charset=utf-8' };
  it.each([
    ['a value', '[1]', { kind: 'value', value: [1] }],
    ['a malformed one', '[', { kind: 'malformed', error: 'Unexpected end of JSON input' }],
    ['nested brackets', '['.repeat(200_000), { kind: 'malformed', error: 'JSON with more than 10000 levels' }],
    ['white space', ' ', { kind: 'empty' }],
  ])('passes on %s', async (_, body, value) => {
    await start();
    expect(await call('POST', '/api/v2/large', { headers, body })).toMatchObject({
      status: 200,
      type: null,
      text: '',
    });
    expect(seen.body).toEqual(value);
  });

  it.each([
    ['/api/v2/things', 65_536],
    ['/api/v2/large', 1_000_000],
  ])('applies the limit of the route %s', async (path, limit) => {
    await start({ routePrefix: '/p' });
    expect(await call('POST', path, { headers, body: ' '.repeat(limit) })).toMatchObject({ status: 200 });
    expect(await call('POST', path, { headers, body: ' '.repeat(limit + 1) })).toMatchObject({
      status: 413,
      text: `"request body is larger than ${limit} bytes"\n`,
    });
  });

  it.each([
    ['JSON', { 'content-type': 'application/json' }],
    ['a form', { 'content-type': 'application/x-www-form-urlencoded' }],
    ['any other body', { 'content-type': 'text/plain' }],
  ])('rejects %s above 64 KiB where there is no other limit', async (_, type) => {
    await start();
    const post = (bytes: number) => call('POST', '/query', { headers: type, body: '1'.repeat(bytes) });
    expect(await post(65_536)).toMatchObject({ status: 201 });
    expect(await post(65_537)).toMatchObject({ status: 413, text: 'request body is larger than 65536 bytes\n' });
  });
});

describe('HttpServer, for headers below jsonBase,', () => {
  const origin = { origin: 'http://ui.example' };

  it('allows no other origin and no caching', async () => {
    await start();
    const { headers } = await call('GET', '/api/v2/thing/1', { headers: origin });
    expect(Object.fromEntries(headers)).toMatchObject({ vary: 'Origin', 'cache-control': 'no-store' });
    expect(headers.has('access-control-allow-origin')).toBe(false);
  });

  it.each([
    ['GET', '/api/v2/things', 'accept', 'http://ui.example'],
    ['POST', '/api/v2/things', 'content-type, x-requested-with', 'http://ui.example'],
    ['DELETE', '/api/v2/thing/1', '', 'http://ui.example'],
    ['PUT', '/api/v2/nope', '', 'http://ui.example'],
    ['PATCH', '/api/v2/things', '', null],
  ])('responds to the preflight of %s %s with %s', async (method, path, asked, allowed) => {
    await start({ allowedOrigins: () => ['http://ui.example/path'] });
    const answer = await call('OPTIONS', path, {
      headers: { ...origin, 'access-control-request-method': method, 'access-control-request-headers': asked },
    });
    expect(answer.status).toBe(204);
    expect(answer.headers.get('access-control-allow-origin')).toBe(allowed);
    expect(answer.headers.get('access-control-allow-credentials')).toBe(allowed && 'true');
    expect(answer.headers.get('access-control-allow-methods')).toBe(allowed && method);
    expect(answer.headers.get('vary')).toBe('Origin, Access-Control-Request-Method, Access-Control-Request-Headers');
    expect(answer.headers.has('cache-control')).toBe(false);
  });

  it('allows credentials only from allowed origins', async () => {
    await start({ allowedOrigins: () => ['http://ui.example'] });
    const corsOf = async (headers: Record<string, string>) => {
      const answer = await call('GET', '/api/v2/thing/1', { headers });
      return ['origin', 'credentials'].map((name) => answer.headers.get(`access-control-allow-${name}`));
    };
    expect(await corsOf(origin)).toEqual(['http://ui.example', 'true']);
    expect(await corsOf({ origin: 'http://evil.example' })).toEqual([null, null]);
  });
});

describe('HttpServer, for pages of other origins,', () => {
  const evil = { origin: 'http://evil.example', 'sec-fetch-site': 'cross-site' };

  it.each([
    ['POST', '/api/v2/things'],
    ['DELETE', '/api/v2/thing/1'],
    ['POST', '/-/reload'],
  ])('rejects %s %s', async (method, path) => {
    await start();
    seen.body = 'unchanged';
    expect(await call(method, path, { headers: evil })).toMatchObject({
      status: 403,
      text: expect.stringContaining('web pages of other origins may not change anything'),
    });
    expect(seen.body).toBe('unchanged');
  });

  it('serves reads, and queries sent by POST', async () => {
    await start();
    expect(await call('GET', '/api/v2/thing/1', { headers: evil })).toMatchObject({ status: 200 });
    expect(await call('POST', '/query', { headers: evil })).toMatchObject({ status: 201 });
  });

  it('accepts changes that need a secret in the path', async () => {
    await start();
    expect(await call('POST', '/signed', { headers: evil })).toMatchObject({ status: 201 });
  });

  it.each(['POST', 'DELETE'])('allows no %s in the preflight', async (method) => {
    await start({ allowedOrigins: () => ['http://ui.example'] });
    const headers = { origin: 'http://evil.example', 'access-control-request-method': method };
    const answer = await call('OPTIONS', '/api/v2/things', { headers });
    expect(answer.headers.has('access-control-allow-origin')).toBe(false);
  });

  it('rejects changes if the page was opened at a name of another server', async () => {
    await start({ hosts: ['am.example'] });
    const post = (host: string) =>
      new Promise((resolve) => {
        const headers = { host, origin: `http://${host}` };
        request(`${url}/api/v2/things`, { method: 'POST', headers }, (answer) => {
          answer.resume();
          resolve(answer.statusCode);
        }).end();
      });
    expect(await post('evil.example:9093')).toBe(403);
    expect(await post('am.example:9093')).toBe(200);
  });

  it('lets those with CORS change something below jsonBase only, without the password of the browser', async () => {
    await start({ allowsCors: (origin) => origin === evil.origin });
    const posted = await call('POST', '/api/v2/things', { headers: evil });
    expect([posted.status, posted.headers.get('access-control-allow-origin')]).toEqual([200, evil.origin]);
    expect(posted.headers.has('access-control-allow-credentials')).toBe(false);
    expect(await call('POST', '/-/reload', { headers: evil })).toMatchObject({ status: 403 });
    const other = { ...evil, origin: 'http://other.example' };
    expect(await call('POST', '/api/v2/things', { headers: other })).toMatchObject({ status: 403 });
  });

  it('obeys allowed origins', async () => {
    await start({ allowedOrigins: () => ['http://evil.example/'] });
    expect(await call('POST', '/api/v2/things', { headers: evil })).toMatchObject({ status: 200 });
  });
});

describe('HttpServer.listen', () => {
  it.each([
    ['127.0.0.1', null, 0],
    ['::1', null, 0],
    [undefined, null, 1],
    ['0.0.0.0', 'http_server_config: {http2: false}', 1],
    ['0.0.0.0', 'basic_auth_users: {me: $2y$10$QOauhQNbBCuQDKes6eFzPeMqBSjb7Mr5DUmpZ/VcEd00UAV/LDeSi}', 0],
  ])('on %s with %s warns %d times that there is no password', async (host, config, warnings) => {
    const lines: string[] = [];
    const log: Log = { ...nullLog, warn: (message) => void lines.push(message) };
    const file = join(testDirectory(), 'web.yml');
    writeFileSync(file, `${config}\n`);
    await start({ log, guard: config === null ? null : openWebAccessControl(file, machineClock, nullLog) });
    await server.listen({ host, port: 0 });
    expect(lines).toEqual(Array.from({ length: warnings }, () => expect.stringContaining('without authentication')));
  });

  it('serves all addresses and logs them', async () => {
    const lines: [string, LogFields | undefined][] = [];
    const log: Log = { ...nullLog, info: (message, fields) => void lines.push([message, fields]) };
    await start({ log });
    const other = await server.listen({ host: undefined, port: 0 });
    expect((await fetch(`http://127.0.0.1:${other.port}/-/healthy`)).status).toBe(200);
    const [first, second] = [url.slice('http://'.length), expect.stringMatching(new RegExp(`:${other.port}$`))];
    expect(lines).toEqual([
      ['Listening on', { address: first }],
      ['TLS is disabled.', { http2: false, address: first }],
      ['Listening on', { address: second }],
      ['TLS is disabled.', { http2: false, address: second }],
    ]);
  });

  it('fails if the port is in use', async () => {
    await start();
    await expect(server.listen({ host: '127.0.0.1', port: Number(new URL(url).port) })).rejects.toThrow(
      'uses this port',
    );
  });

  it('adds a prefix to all paths', async () => {
    await start({ routePrefix: '/alerts/x' });
    expect((await call('GET', '/-/healthy')).status).toBe(200);
    expect((await call('GET', '/api/v2/nope')).text).toBe('{"code":404,"message":"path /api/v2/nope was not found"}');
    const root = await fetch(new URL('/', url), { redirect: 'manual' });
    expect([root.status, root.headers.get('location')]).toEqual([302, '/alerts/x']);
    expect((await fetch(new URL('/', url), { method: 'HEAD', redirect: 'manual' })).status).toBe(302);
    expect((await fetch(new URL('/', url), { method: 'POST' })).status).toBe(404);
    expect((await fetch(new URL('/-/healthy', url))).status).toBe(404);
  });

  it('reports requests by path pattern', async () => {
    const observed: unknown[] = [];
    await start({
      routePrefix: '/p',
      observe: ({ handler, method, status, responseBytes }) => observed.push([handler, method, status, responseBytes]),
    });
    await call('GET', '/api/v2/thing/1?x=y');
    await call('GET', '/api/v2/nope/2');
    await expect
      .poll(() => observed)
      .toEqual([
        ['/api/v2/thing/:id', 'GET', 200, '{"thing":1}\n'.length],
        ['', 'GET', 404, '{"code":404,"message":"path /api/v2/nope/2 was not found"}'.length],
      ]);
  });

  it('completes running requests on close', async () => {
    await start();
    const answer = call('GET', '/slow');
    await expect.poll(() => seen.release).toBeDefined();
    const closed = server.close();
    seen.release?.();
    expect(await answer).toMatchObject({ status: 200, text: 'done' });
    await closed;
    await expect(call('GET', '/-/healthy')).rejects.toThrow();
  });

  it('aborts requests at the limit', async () => {
    await start();
    const answer = call('GET', '/slow');
    await expect.poll(() => seen.release).toBeDefined();
    await Promise.all([expect(answer).rejects.toThrow(), server.close(20)]);
  });
});
