import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { get as httpGet } from 'node:http';
import { connect as connectHttp2, type Settings } from 'node:http2';
import { get as httpsGet } from 'node:https';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { Controller, Get, Module, Post } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { hashSync } from 'bcryptjs';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { Open, OpenWithoutPassword } from './access/access.decorator';
import { TestAuthority } from '../testing/certificates';
import { ANONYMOUS_LIMITS } from './anonymous-connections';
import type { HttpServerOptions } from './http-server-options';
import { HttpServer } from './http-server';
import { MIB, RouteFlags } from './route-flags.controller';
import { openWebAccessControl } from './web-access-control';

let runningHandlers = 0;

@Controller()
class ThingsController {
  @Get('thing')
  @Open()
  thing(): string {
    return 'a thing';
  }

  @Get(['open', '-/healthy'])
  @OpenWithoutPassword()
  open(): string {
    return this.thing();
  }

  @Get('slow')
  @Open()
  slow(): Promise<never> {
    runningHandlers++;
    return new Promise(() => undefined);
  }

  @Get('open-slow')
  @OpenWithoutPassword()
  openSlow(): Promise<never> {
    return this.slow();
  }

  @Post('open')
  @OpenWithoutPassword()
  @RouteFlags({ maxBodyBytes: 8 * MIB, hasRawBody: true })
  take(): string {
    return 'taken';
  }

  @Post('thing')
  @Open()
  @RouteFlags({ maxBodyBytes: 8 * MIB, hasRawBody: true })
  takeFromUser(): string {
    return this.take();
  }
}

@Module({ controllers: [ThingsController] })
class ThingsModule {}

const authority = new TestAuthority();
authority.issue('server', 'DNS:localhost,IP:127.0.0.1');
afterAll(() => authority.remove());

const TLS = 'tls_server_config: {cert_file: server.pem, key_file: server.key}\n';
const USERS = `basic_auth_users: {ops: '${hashSync('secret', 4)}'}\n`;
const LOGIN = { authorization: `Basic ${btoa('ops:secret')}` };
const POLL = { timeout: 20_000 };

let server: HttpServer;
let port = 0;
let inFlight = 0;
const clients: { destroy(): void }[] = [];

async function start(yaml: string, options: Partial<HttpServerOptions> = {}, stalledReadMs = 60_000): Promise<void> {
  writeFileSync(authority.file('web.yml'), yaml);
  runningHandlers = 0;
  inFlight = 0;
  server = await HttpServer.create({
    module: ThingsModule,
    log: nullLog,
    guard: openWebAccessControl(authority.file('web.yml'), machineClock, nullLog),
    getLimit: { max: 2, stalledReadMs, inFlightChanged: (now) => (inFlight = now), refused: () => undefined },
    ...options,
  });
  port = (await server.listen({ host: '127.0.0.1', port: 0 })).port;
}

afterEach(async () => {
  for (const client of clients.splice(0)) client.destroy();
  await server.close(50);
});

/** Returns the status of a GET request on a new connection. */
function get(path: string, headers = {}): Promise<number | undefined> {
  const options = { host: '127.0.0.1', servername: 'localhost', port, path, headers, ca: authority.ca, agent: false };
  return new Promise((resolve, reject) => {
    const send = server.scheme === 'https' ? httpsGet : httpGet;
    send(options, (response) => resolve(response.resume().statusCode)).on('error', reject);
  });
}

async function open(text = ''): Promise<Socket> {
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  clients.push(socket.resume());
  await once(socket, 'connect');
  socket.write(text);
  return socket;
}

function openHttp2(settings: Settings = {}) {
  const socket = connectTls({ host: '127.0.0.1', port, ca: authority.ca, ALPNProtocols: ['h2'] });
  const session = connectHttp2(`https://127.0.0.1:${port}`, { settings, createConnection: () => socket });
  clients.push(session.on('error', () => undefined));
  const request = (method: string, path: string, headers = {}) =>
    session.request({ ':method': method, ':path': path, ...headers }).on('error', () => undefined);
  return { socket, session, request };
}

const countOpen = (sockets: readonly Socket[]): number => sockets.filter((socket) => !socket.destroyed).length;

describe('HttpServer with a password', () => {
  it.each([
    ['idle connections', ''],
    ['TLS handshakes', TLS],
  ])('closes the oldest %s, and still serves users', async (_, tls) => {
    await start(tls + USERS);
    const strangers: Socket[] = [];
    for (let n = 0; n < ANONYMOUS_LIMITS.smallConnections + 5; n++) strangers.push(await open());
    await expect.poll(() => countOpen(strangers), POLL).toBe(ANONYMOUS_LIMITS.smallConnections);
    expect(countOpen(strangers.slice(0, 5))).toBe(0);
    expect(await get('/thing', LOGIN)).toBe(200);
  });

  it('keeps few connections with long, unfinished headers', async () => {
    await start(USERS);
    const strangers: Socket[] = [];
    for (let n = 0; n < 50; n++) strangers.push(await open(`GET / HTTP/1.1\r\nX: ${'x'.repeat(100_000)}`));
    await expect.poll(() => countOpen(strangers), POLL).toBe(ANONYMOUS_LIMITS.largeConnections);
    expect(await get(`/thing?${'x'.repeat(500_000)}`, LOGIN)).toBe(200);
  });

  it('closes a connection with thousands of pipelined requests', async () => {
    await start(USERS);
    const stranger = await open('GET /open-slow HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(30_000));
    await expect.poll(() => stranger.destroyed, POLL).toBe(true);
    expect(runningHandlers).toBeLessThan(300);
  });

  it('puts no limit on a connection that has sent the password', async () => {
    await start(USERS);
    const url = `http://127.0.0.1:${port}/thing`;
    expect((await fetch(url, { method: 'POST', headers: LOGIN, body: Buffer.alloc(6 * MIB) })).status).toBe(201);
  });

  it('does not count open paths toward the limit of GET requests', async () => {
    await start(TLS + USERS);
    const { request } = openHttp2({ initialWindowSize: 0 });
    for (let n = 0; n < 8; n++) request('GET', '/open-slow');
    await expect.poll(() => runningHandlers, POLL).toBe(8);
    expect(await get('/thing', LOGIN)).toBe(200);
  });

  it.each([
    ['bodies', 'POST', {}, MIB / 2],
    ['headers', 'GET', { x: 'x'.repeat(50_000) }, 0],
  ])('closes an HTTP/2 connection that holds many large %s', async (_, method, headers, bodyBytes) => {
    await start(TLS + USERS);
    const { session, request } = openHttp2();
    for (let n = 0; n < (bodyBytes > 0 ? 5 : 50); n++) {
      if (bodyBytes > 0) request(method, '/open', { 'content-type': 'text/plain' }).write(Buffer.alloc(bodyBytes));
      else request(method, '/open-slow', headers);
    }
    await expect.poll(() => session.destroyed, POLL).toBe(true);
  });

  it('closes an HTTP/2 connection that keeps resetting its streams', async () => {
    await start(TLS + USERS);
    const { session, request } = openHttp2();
    await once(session, 'connect');
    let sent = 0;
    for (; sent < 300 && !session.closed && !session.destroyed; sent++) {
      const stream = request('GET', '/open-slow').resume();
      await new Promise((resolve) => session.ping(resolve));
      stream.destroy();
    }
    expect(sent).toBeLessThan(300);
  });

  it('keeps made-up methods out of the metrics', async () => {
    const methods: string[] = [];
    await start(TLS + USERS, { observe: ({ method }) => void methods.push(method) });
    await once(openHttp2().request('MADE-UP', '/open').end().resume(), 'close');
    await get('/open');
    await expect.poll(() => methods, POLL).toEqual(['GET']);
  });

  it('lets no one else use up the rate limit of users and probes', async () => {
    await start(`${USERS}rate_limit: {burst: 1, interval: 1h}`);
    expect([await get('/thing'), await get('/thing')]).toEqual([401, 429]);
    expect([await get('/-/healthy'), await get('/-/healthy'), await get('/open')]).toEqual([200, 200, 200]);
    expect([await get('/thing', LOGIN), await get('/thing', LOGIN)]).toEqual([200, 429]);
  });
});

describe('HttpServer frees the place of a GET request', () => {
  it('when an HTTP/2 client leaves without reading', async () => {
    await start(TLS);
    const { socket, request } = openHttp2({ initialWindowSize: 0 });
    await once(request('GET', '/thing'), 'response');
    expect(inFlight).toBe(1);
    socket.end();
    await expect.poll(() => inFlight, POLL).toBe(0);
  });

  it('when a client stays without reading', async () => {
    await start(TLS, {}, 100);
    await once(openHttp2({ initialWindowSize: 0 }).request('GET', '/thing'), 'response');
    await expect.poll(() => inFlight, POLL).toBe(0);
  });

  it('when a client with pipelined requests leaves', async () => {
    await start('{}');
    const client = await open('GET /slow HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(2));
    await expect.poll(() => inFlight, POLL).toBe(2);
    client.destroy();
    await expect.poll(() => inFlight, POLL).toBe(0);
  });
});

describe('HttpServer that checks the Host of reads', () => {
  const options = { hosts: ['am.example'], checksHostOfReads: true, allowedOrigins: () => ['http://alias.example:80'] };

  it.each([
    ['/thing', { host: 'evil.example:9093' }, 403],
    ['/thing', { host: 'EVIL.example.', 'accept-encoding': 'gzip, deflate', 'x-forwarded-host': 'am.example' }, 403],
    ['/thing', { host: 'evil.example', 'accept-encoding': 'gzip' }, 200],
    ['/thing', { host: 'evil.example', 'accept-encoding': 'gzip', 'accept-language': 'en' }, 403],
    ['/thing', { host: 'tocsin.monitoring', 'user-agent': 'Tocsin/0.3.0' }, 200],
    ['/thing', { host: 'evil.example', 'user-agent': 'Tocsin/0.3.0', 'accept-encoding': 'gzip, deflate' }, 403],
    ['/thing', { host: 'evil.example', 'user-agent': 'Tocsin/0.3.0', 'accept-language': 'en' }, 403],
    ['/thing', { host: 'AM.example:9093' }, 200],
    ['/thing', { host: 'alias.example' }, 200],
    ['/thing', { host: '[fd00::1]:9093' }, 200],
    ['/thing', { host: 'tocsin.monitoring.svc' }, 200],
    ['/-/healthy', { host: 'evil.example' }, 200],
    ['/open', { host: 'evil.example' }, 200],
  ])('responds to %s with %j with %d', async (path, headers, status) => {
    await start('{}', options);
    expect(await get(path, headers)).toBe(status);
  });

  it('accepts any name over TLS, for which an attacker has no certificate', async () => {
    await start(TLS, options);
    expect(await get('/thing', { host: 'evil.example' })).toBe(200);
  });
});
