import { once } from 'node:events';
import { connect } from 'node:net';
import { Controller, Get, Module } from '@nestjs/common';
import { type Me, ROLES } from '@tocsin/api/access';
import { nullLog } from '@tocsin/common/log/log';
import { HttpServer } from '@tocsin/http/server/http-server';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { evaluatorRoutes, notifierRoutes, type Route } from '../../support/routes';
import { Started } from '../../support/started';
import { waitFor } from '../../support/wait-for';
import { bearer, call, type Headers, Installation, open, password, tokens } from './installation';

// cspell:ignore eload Freload

const ACCESS = `${tokens(...ROLES, 'idle')}roles:
${ROLES.map((role) => `  - { token: ${role}, role: ${role} }`).join('\n')}
  - { basic_auth: prometheus, role: sender }
`;

const CLIENTS = ['nobody', 'unknown', 'idle', ...ROLES];
const READERS = ['viewer', 'responder', 'admin'];
const SENDERS = ['sender', 'admin'];

/**
 * Who may call a route, written down apart from the decorators. The first match counts. A new route that isn't listed
 * must be for viewers if its method is GET, and for responders otherwise.
 */
const EXPECTED: readonly (readonly [route: RegExp, allowed: readonly string[]])[] = [
  [/^(?:GET|HEAD) \/-\/(?:healthy|ready)$/, CLIENTS],
  [/^\w+ \/a\//, CLIENTS],
  [/^GET \/(?:assets\/x|login|login\/callback|graph|query)?$|^POST \/logout$|^OPTIONS \/api\/v1\/x$/, CLIENTS],
  [/^GET \/api\/tocsin\/v1\/me$/, ['idle', ...ROLES]],
  [/^GET \/metrics$/, ROLES],
  [/\/-\/(?:reload|snapshot)$|\/audit$|\/links\/revoke$|\/receivers\/x\/test$|\/senders\/x$|\/admin\/wipe$/, ['admin']],
  [/^GET .*\/failed-notifications\/x$/, ['admin']],
  [/^GET /, READERS],
  [/^POST \/api\/v[12]\/alerts$/, SENDERS],
  [/(?:\/metrics|\/pushgateway|\/prometheus)(?:\/x)?$|\/write$|\/push$/, SENDERS],
  [/\/(?:explain|mcp|simulate|render|evaluate|series|labels|\w*query\w*)$/, READERS],
  [/./, ['responder', 'admin']],
];

function listRequests(routes: readonly Pick<Route, 'method' | 'path'>[]): string[] {
  return routes.flatMap(({ method, path }) => {
    const concrete = path.replace(/:\w+|\*/g, 'x').replace(/(?<=.)\/$/, '');
    return (method === 'ALL' ? ['GET', 'POST', 'PUT', 'DELETE'] : [method]).map((one) => `${one} ${concrete}`);
  });
}

describe('with an access file', () => {
  let tocsin: Installation;
  beforeAll(async () => {
    tocsin = await Installation.start(ACCESS, { hasUsers: true, adminApi: { async *readEvaluatorState() {} } });
  });
  afterAll(() => tocsin.stop());

  const pushRoutes = [
    ...evaluatorRoutes().filter(({ controller }) => controller.name === 'MetricsInputController'),
    ...['/metrics', '/api/v1/metrics', '/-/healthy', '/-/ready'].map((path) => ({ method: 'GET', path })),
  ];

  it.each([
    ['url', notifierRoutes()],
    ['evaluatorUrl', evaluatorRoutes()],
    ['pushUrl', pushRoutes],
  ] as const)('every route at %s admits exactly its roles', async (port, routes) => {
    const wrong: string[] = [];
    for (const request of listRequests(routes)) {
      const [method = '', path = ''] = request.split(' ');
      const [, allowed = []] = EXPECTED.find(([pattern]) => pattern.test(request)) ?? [];
      for (const client of CLIENTS) {
        const headers = client === 'nobody' ? {} : bearer(client);
        const { status, text } = await call(method, tocsin[port] + path, { headers });
        const rejection = ['nobody', 'unknown'].includes(client) ? 401 : 403;
        // Handlers have their own reasons for a 403, such as a missing flag or signature.
        const isRejected = status === 401 || (status === 403 && text.includes('You are '));
        const isRight = allowed.includes(client) ? !isRejected : status === rejection && isRejected;
        if (!isRight) wrong.push(`${request} as ${client}: ${status} ${text.slice(0, 100)}`);
      }
    }
    expect(routes.length).toBeGreaterThan(5);
    expect(wrong).toEqual([]);
  });

  it.each([
    ['url', 'POST', '/-/reload/'],
    ['url', 'POST', '/-/%72eload'],
    ['url', 'POST', '/a/../-/reload'],
    ['url', 'POST', '/a/..%2F-%2Freload'],
    ['url', 'POST', '//-/reload'],
    ['url', 'POST', '/-/healthy/../reload'],
    ['url', 'HEAD', '/api/v2/alerts'],
    ['url', 'GET', '/assets/../api/v2/alerts'],
    ['evaluatorUrl', 'PUT', '/api/v1/pushgateway/api/v1/admin/wipe'],
    ['pushUrl', 'PUT', '/prometheus/x/api/v2/api/v1/admin/wipe'],
    ['pushUrl', 'PUT', '/api/v1/admin/%77ipe/'],
    ['pushUrl', 'GET', '/api/v1/pushgateway/api/v1/metrics'],
  ] as const)('neither a stranger nor a sender gets through at %s with %s %s', async (port, method, path) => {
    for (const headers of [{}, bearer('sender')]) {
      expect((await call(method, tocsin[port] + path, { headers })).status).toBeGreaterThanOrEqual(300);
    }
  });

  it('a rejection says who you are and what you need', async () => {
    const reply = await tocsin.call('POST', '/api/v2/silences', bearer('viewer'), {});
    expect(reply.json()).toBe('You are viewer, with the role viewer. Silencing needs responder.');
  });

  it('a stranger is rejected before the body arrives', async () => {
    const socket = connect(Number(new URL(tocsin.url).port), '127.0.0.1');
    socket.write(
      'POST /api/v2/alerts HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: 60000000\r\n\r\n[',
    );
    const [response] = (await once(socket, 'data')) as [Buffer];
    socket.destroy();
    expect(String(response)).toMatch(/^HTTP\/1.1 401 [^]*www-authenticate: Basic/i);
  });

  it.each([
    ['a password', 'url', 'POST /api/v2/alerts', password('prometheus'), 200],
    ['a wrong password', 'url', 'POST /api/v2/alerts', password('prometheus', 'guess'), 401],
    ['a user without a role', 'url', 'POST /api/v2/alerts', password('ops'), 403],
    ["a token's name as a user", 'url', 'POST /api/v2/alerts', password('admin', 'secret-of-admin'), 401],
    ['a password as a token for metrics', 'pushUrl', 'PUT /metrics/job/a', { authorization: 'Bearer secret' }, 200],
    ['a password as a token for alerts', 'url', 'POST /api/v2/alerts', { authorization: 'Bearer secret' }, 401],
    ['two tokens', 'url', 'POST /api/v2/alerts', { authorization: ['Bearer secret-of-admin', 'Bearer x'] }, 401],
  ] as const)('%s gets its status', async (_, port, request, headers, status) => {
    const [method = '', path = ''] = request.split(' ');
    const reply = await call(method, tocsin[port] + path, { headers: headers as Headers, body: [] });
    expect(reply.status).toBe(status);
  });

  it('one login cannot hold all event streams', async () => {
    const follow = (name: string) => open('GET', `${tocsin.url}/api/tocsin/v1/events`, { headers: bearer(name) });
    const streams = await Promise.all(Array.from({ length: 26 }, () => follow('viewer')));
    const other = await follow('admin');
    for (const stream of [...streams, other]) stream.destroy();
    expect(streams.map(({ statusCode }) => statusCode)).toContain(503);
    expect(other.statusCode).toBe(200);
  });

  it('the notifier asks the evaluator in its process without a login', async () => {
    expect((await tocsin.call('GET', '/api/tocsin/v1/rules', bearer('viewer'))).status).toBe(200);
  });
});

const started = new Started();
afterEach(() => started.stopAll());

describe('a proxy', () => {
  const PROXIED = `
proxy: { from: [127.0.0.1], user_header: X-Forwarded-Email, groups_header: X-Forwarded-Groups }
anonymous: [sender]
${tokens('ci')}roles:
  - { group: sre, role: admin }
  - { user: '*@example.com', role: viewer }
`;
  const user = (name: string | string[]): Headers => ({ 'x-forwarded-email': name });
  const bob = user('bob@example.com');
  let tocsin: Installation;
  beforeAll(async () => {
    tocsin = await Installation.start(PROXIED, { routePrefix: '/tocsin' });
  });
  afterAll(() => tocsin.stop());

  it.each([
    ['a user', bob, 'bob@example.com: viewer'],
    ['groups', { ...bob, 'x-forwarded-groups': 'a, sre' }, 'bob@example.com: viewer,admin'],
    ['another case', user('Bob@Example.com'), 'Bob@Example.com: viewer'],
    ['a similar domain', user('eve@example.com.evil.test'), 'eve@example.com.evil.test: '],
    ['a token, which comes first', { ...bob, ...bearer('ci') }, 'ci: '],
    ['the password that it has checked', { ...bob, ...password('bob') }, 'bob@example.com: viewer'],
    ['an unknown token', { ...bob, ...bearer('other') }, '401'],
    ['two users', user(['eve@evil.test', 'bob@example.com']), '401'],
    ['two users in one header', user('eve@evil.test, bob@example.com'), '401'],
    ['groups without a user', { 'x-forwarded-groups': 'sre' }, '401'],
  ])('passes on %s', async (_, headers, expected) => {
    const reply = await tocsin.call('GET', '/api/tocsin/v1/me', headers);
    const describeMe = ({ login, roles }: Me) => `${login}: ${roles.join()}`;
    expect(reply.status === 200 ? describeMe(reply.json()) : String(reply.status)).toBe(expected);
  });

  it('counts only at its address, and a rejection is logged once a minute for each address', async () => {
    const options = { headers: { ...bob, 'x-forwarded-for': '127.0.0.1' }, localAddress: '127.0.0.2' };
    const read = async () => (await call('GET', `${tocsin.url}/api/v2/alerts`, options)).status;
    const listLogged = () => tocsin.lines.filter((line) => /^Login rejected.*127\.0\.0\.2/.test(line));
    expect([await read(), await read()]).toEqual([401, 401]);
    expect(listLogged()).toEqual([expect.stringContaining('outside of proxy.from')]);
    tocsin.clock.move(60_000);
    await read();
    expect(listLogged()).toHaveLength(2);
  });

  it('is not needed for the roles of `anonymous`, which wrong credentials do not get', async () => {
    expect((await tocsin.call('POST', '/api/v2/alerts', {}, [])).status).toBe(200);
    expect((await tocsin.call('POST', '/api/v2/alerts', bearer('other'), [])).status).toBe(401);
  });

  it('lets no other site act as the user', async () => {
    const headers = { ...bob, 'x-forwarded-groups': 'sre', origin: 'https://evil.test' };
    expect((await tocsin.call('POST', '/-/reload', headers)).status).toBe(403);
  });
});

describe('a reload', () => {
  it('revokes a token on all ports and closes its stream, unless the new file is invalid', async () => {
    const tocsin = await started.add(Installation.start(ACCESS));
    const readAll = () =>
      Promise.all(
        [tocsin.url, tocsin.evaluatorUrl, tocsin.pushUrl].map(
          async (url) => (await call('GET', `${url}/metrics`, { headers: bearer('viewer') })).status,
        ),
      );
    const follow = async (name: string) =>
      (await open('GET', `${tocsin.url}/api/tocsin/v1/events`, { headers: bearer(name) }))
        .on('error', () => {})
        .resume();
    const [revoked, kept] = [await follow('viewer'), await follow('admin')];

    const failed = await tocsin.reload('roles: [{ token: viewer, role: viewer }]');
    expect(failed).toEqual({ ok: false, error: expect.stringMatching(/access\.yml:1:18: unknown token "viewer"/) });
    expect(await readAll()).toEqual([200, 200, 200]);

    await tocsin.reload(`${tokens('admin')}roles: [{ token: admin, role: admin }]`);
    expect(await readAll()).toEqual([401, 401, 401]);
    await waitFor('the end of the stream', () => revoked.destroyed);
    expect(kept.destroyed).toBe(false);
    kept.destroy();
  });
});

describe('a route without a role', () => {
  it('stops the start', async () => {
    @Controller()
    class ForgetfulController {
      @Get('secrets')
      get(): void {}
    }
    @Module({ controllers: [ForgetfulController] })
    class ForgetfulModule {}

    const starting = HttpServer.create({ module: ForgetfulModule, log: nullLog });
    await expect(starting).rejects.toThrow('the route GET /secrets declares no role');
  });
});
