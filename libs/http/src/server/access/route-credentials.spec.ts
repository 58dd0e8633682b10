// cspell:ignore ecret ealthy Fpush Fsecret
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { All, Controller, Get, Module } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { hashSync } from 'bcryptjs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { HttpServer } from '../http-server';
import { openWebAccessControl } from '../web-access-control';
import { AcceptsPasswordAsToken, OpenWithoutPassword, Requires } from './access.decorator';

@Controller()
class ThingsController {
  @Get(['-/healthy', 'a/:token'])
  @OpenWithoutPassword()
  open(): void {}

  @All('push/*')
  @Requires('sender', 'Pushing')
  @AcceptsPasswordAsToken()
  push(): void {}

  /** The paths also match the patterns of the other routes. */
  @Get(['a/secret', 'push/secret'])
  @Requires('viewer')
  secret(): void {}
}

@Module({ controllers: [ThingsController] })
class ThingsModule {}

describe('a server with passwords', () => {
  const directory = mkdtempSync(join(tmpdir(), 'tocsin-credentials-'));
  let server: HttpServer;
  let port = 0;

  beforeAll(async () => {
    const file = join(directory, 'web.yml');
    writeFileSync(file, `basic_auth_users: {ops: '${hashSync('secret', 4)}'}`);
    const guard = openWebAccessControl(file, machineClock, nullLog);
    server = await HttpServer.create({ module: ThingsModule, log: nullLog, guard, routePrefix: '/x' });
    ({ port } = await server.listen({ host: '127.0.0.1', port: 0 }));
  });

  afterAll(async () => {
    await server.close(50);
    rmSync(directory, { recursive: true });
  });

  /** Sends a request line as it is, which `fetch` would normalize, and returns the status. */
  async function send(line: string, ...headers: string[]): Promise<number> {
    const socket = connect(port, '127.0.0.1');
    socket.write([`${line} HTTP/1.1`, 'Host: localhost', ...headers, '', ''].join('\r\n'));
    for await (const response of socket) return Number(String(response).split(' ')[1]);
    throw new Error(`there is no response to ${line}`);
  }

  it.each(['/x/-/healthy', '/x/-/healthy?a=%2F', '/x/a/abc-_9'])('needs none for GET %s', async (path) => {
    expect(await send(`GET ${path}`)).toBe(200);
  });

  it.each([
    'GET /x/a/secret',
    'GET /x/a/%73ecret',
    'GET /x/a/secret/',
    'GET /x/a/secret#/../b',
    'GET /x/a/',
    'GET /x/a//',
    'GET /x/a/..',
    'GET /x/a/b/c',
    'GET /x/a/../push/secret',
    'GET /x/a/..%2Fpush%2Fsecret',
    'GET /x/a/%zz',
    'GET /x/-/healthy/',
    'GET /x/-/%68ealthy',
    'GET /%78/-/healthy',
    'GET http://localhost/x/-/healthy',
    'GET /-/healthy',
    'GET /x/unknown',
    'POST /x/-/healthy',
    'PURGE /x/-/healthy',
    'PUT /x/push/a',
  ])('needs one for %s', async (line) => {
    expect(await send(line)).toBe(401);
  });

  it('needs one for a parameter that is too long for the router', async () => {
    expect(await send(`GET /x/a/${'b'.repeat(1_001)}`)).toBe(401);
  });

  it.each([
    ['PUT /x/push/a%2Fb/', 'secret', 200],
    ['PUT /x/push/a', 'guess', 401],
    ['GET /x/push/secret', 'secret', 401],
    ['GET /x/push/%73ecret', 'secret', 401],
    ['GET /x/unknown', 'secret', 401],
  ])('responds to %s with the token %s with %d', async (line, token, status) => {
    expect(await send(line, `Authorization: Bearer ${token}`)).toBe(status);
  });

  it('rejects a request before its body arrives', async () => {
    expect(await send('PUT /x/push/a', 'Content-Type: text/plain', 'Content-Length: 1000')).toBe(401);
  });
});
