import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Controller, Get, Module, Post, Res } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import type { FastifyReply } from 'fastify';
import { afterEach, describe, expect, it } from 'vitest';
import { Open } from './access/access.decorator';
import { EndedSignal } from './ended-signal.decorator';
import { sendText } from './error.filter';
import { HttpListeners } from './http-listeners';
import type { HttpServerOptions } from './http-server-options';
import { HttpServer } from './http-server';
import { Listener } from './listener';
import { RouteFlags } from './route-flags.controller';

/** Requests to `/slow` that have not received a response yet. */
const held: (() => void)[] = [];
const readers: AbortSignal[] = [];

@Controller()
class ThingsController {
  @Get('api/v2/history')
  @Open()
  @RouteFlags({ hasOwnLimit: true })
  async history(@EndedSignal() signal: AbortSignal): Promise<void> {
    readers.push(signal);
    await once(signal, 'abort');
  }

  @Get('api/v2/fast')
  @Open()
  fast(@Res() reply: FastifyReply): void {
    sendText(reply, 'fast', 200);
  }

  @Get('api/v2/slow')
  @Open()
  async slow(@Res() reply: FastifyReply): Promise<void> {
    await new Promise<void>((resolve) => held.push(resolve));
    sendText(reply, 'slow', 200);
  }

  @Get('stream')
  @Open()
  @RouteFlags({ isUnlimited: true })
  async stream(@Res() reply: FastifyReply): Promise<void> {
    await this.slow(reply);
  }

  @Get('fails-late')
  @Open()
  async failsLate(): Promise<void> {
    await new Promise<void>((resolve) => held.push(resolve));
    throw new Error('too late to matter');
  }

  @Post('api/v2/fast')
  @Open()
  post(@Res() reply: FastifyReply): void {
    sendText(reply, 'posted', 200);
  }
}

@Module({ controllers: [ThingsController] })
class ThingsModule {}

let server: HttpServer;
let port = 0;

async function start(options: Partial<HttpServerOptions>): Promise<void> {
  server = await HttpServer.create({ module: ThingsModule, log: nullLog, jsonBase: '/api/v2', ...options });
  port = (await server.listen({ host: '127.0.0.1', port: 0 })).port;
}

async function call(method: string, path: string) {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { method });
  return { status: response.status, type: response.headers.get('content-type'), text: await response.text() };
}

afterEach(async () => {
  held.splice(0).forEach((release) => release());
  await server.close(50);
});

describe('HttpServer with a limit for GET requests', () => {
  const refusal = {
    status: 503,
    type: 'text/plain; charset=utf-8',
    text: 'Limit of concurrent GET requests reached (2), try again later.\n\n',
  };

  it('limits some routes separately, and tells their handlers when the client has gone', async () => {
    await start({ getLimit: { max: 2, inFlightChanged: () => {}, refused: () => {} } });
    const clients = Array.from({ length: 64 }, () => new AbortController());
    for (const { signal } of clients) fetch(`http://127.0.0.1:${port}/api/v2/history`, { signal }).catch(() => {});
    await expect.poll(() => readers.length).toBe(64);
    expect(await call('GET', '/api/v2/history')).toMatchObject({ status: 503 });
    expect(await call('GET', '/api/v2/fast')).toMatchObject({ status: 200 });
    for (const client of clients) client.abort();
    await expect.poll(() => readers.every(({ aborted }) => aborted)).toBe(true);
  });

  it('rejects further requests until others have ended', async () => {
    const inFlight: number[] = [];
    let refused = 0;
    const getLimit = {
      max: 2,
      inFlightChanged: (now: number) => void inFlight.push(now),
      refused: () => void refused++,
    };
    await start({ getLimit });
    const slow = [call('GET', '/api/v2/slow'), call('GET', '/api/v2/slow')];
    await expect.poll(() => held.length).toBe(2);
    for (const path of ['/api/v2/fast', '/nope', '/']) expect(await call('GET', path)).toEqual(refusal);
    expect(await call('POST', '/api/v2/fast')).toMatchObject({ status: 200 });
    expect(refused).toBe(3);
    held.splice(0).forEach((release) => release());
    await Promise.all(slow);
    await expect.poll(() => inFlight).toEqual([1, 2, 1, 0]);
    expect(await call('GET', '/api/v2/fast')).toMatchObject({ status: 200 });
  });

  it('does not count event streams', async () => {
    await start({ getLimit: { max: 1, inFlightChanged: () => undefined, refused: () => undefined } });
    const streams = [call('GET', '/stream'), call('GET', '/stream')];
    await expect.poll(() => held.length).toBe(2);
    expect(await call('GET', '/api/v2/fast')).toMatchObject({ status: 200 });
    held.splice(0).forEach((release) => release());
    await Promise.all(streams);
  });

  it('does not count requests of disconnected clients', async () => {
    let now = 0;
    await start({ getLimit: { max: 2, inFlightChanged: (inFlight) => (now = inFlight), refused: () => undefined } });
    const client = await send('GET /api/v2/slow HTTP/1.1\r\nHost: x\r\n\r\n');
    await expect.poll(() => now).toBe(1);
    client.destroy();
    await expect.poll(() => now).toBe(0);
  });
});

describe('HttpServer with a time limit', () => {
  it('responds 503 to slow requests only', async () => {
    await start({ timeoutMs: 60 });
    expect(await call('GET', '/api/v2/fast')).toMatchObject({ status: 200, text: 'fast\n' });
    expect(await call('GET', '/api/v2/slow')).toEqual({
      status: 503,
      type: 'text/plain; charset=utf-8',
      text: 'Exceeded configured timeout of 60ms.\n',
    });
  });

  it.each(['/api/v2/slow', '/fails-late'])('keeps the connection usable when %s ends later', async (path) => {
    await start({ timeoutMs: 30 });
    const client = await send(`GET ${path} HTTP/1.1\r\nHost: x\r\n\r\n`);
    await expect.poll(() => client.text()).toContain('Exceeded configured timeout');
    held.splice(0).forEach((release) => release());
    client.write('GET /api/v2/fast HTTP/1.1\r\nHost: x\r\n\r\n');
    await expect.poll(() => client.text()).toMatch(/fast\n$/);
    expect(client.text().match(/HTTP\/1\.1/g)).toHaveLength(2);
  });

  it('includes the time for the body', async () => {
    await start({ timeoutMs: 30 });
    const client = await send(
      'POST /api/v2/fast HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 9\r\n\r\n[1',
    );
    await expect.poll(() => client.text()).toContain('503');
  });
});

describe('HttpServer.close', () => {
  it.each([
    ['the head of a request', 'GET /api/v2/fast HTTP/1.1\r\nHo'],
    [
      'a body',
      'POST /api/v2/fast HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 9\r\n\r\n[1',
    ],
    ['nothing', ''],
  ])('does not wait for the rest of %s', async (_, begun) => {
    await start({});
    const client = await send(begun);
    expect((await call('GET', '/api/v2/fast')).status).toBe(200);
    const startMs = performance.now();
    await server.close(30_000);
    expect(performance.now() - startMs).toBeLessThan(20_000);
    expect(client.destroyed || client.readableEnded || (await once(client, 'close'))).toBeTruthy();
  });

  it('waits for a body that is arriving', async () => {
    await start({});
    const client = await send(
      'POST /api/v2/fast HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 3\r\n\r\n[1',
    );
    await expect.poll(async () => (await call('GET', '/api/v2/fast')).status).toBe(200);
    const closed = server.close(30_000);
    client.write(']');
    await closed;
    await expect.poll(() => client.text()).toMatch(/^HTTP\/1\.1 200 OK\r\n[^]*connection: close\r\n[^]*posted\n$/i);
  });
});

describe('HttpServer', () => {
  it('does not log an error if a client disconnects in the middle of a body', async () => {
    const lines: string[] = [];
    await start({ log: { ...nullLog, error: (message) => void lines.push(message) } });
    const client = await send(
      'POST /api/v2/fast HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 9\r\n\r\n[1',
    );
    expect((await call('GET', '/api/v2/fast')).status).toBe(200);
    client.destroy();
    // The server notices it before the next connection.
    for (let later = 0; later < 3; later++) expect((await call('GET', '/api/v2/fast')).status).toBe(200);
    expect(lines).toEqual([]);
  });

  it('closes connections whose headers do not arrive in time', async () => {
    await start({});
    const listeners = new HttpListeners({
      handle: (_, response) => response.end(),
      secure: null,
      log: nullLog,
      http1: { headersTimeout: 50, requestTimeout: 100, connectionsCheckingInterval: 20 },
    });
    const listener = await Listener.open({ host: '127.0.0.1', port: 0 });
    listeners.serve(listener);
    port = listener.bound.port;
    const client = await send('GET / HTTP/1.1\r\nHo');
    await expect.poll(() => client.text()).toContain('408 Request Timeout');
    await listeners.close(50);
  });
});

/** Opens a connection, sends a text and collects the response. */
async function send(begun: string): Promise<Socket & { text: () => string }> {
  const socket = connect(port, '127.0.0.1');
  socket.on('error', () => undefined);
  let text = '';
  socket.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
  await once(socket, 'connect');
  if (begun !== '') socket.write(begun);
  return Object.assign(socket, { text: () => text });
}
