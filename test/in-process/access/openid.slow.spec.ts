import type { AuditEntries, Me } from '@tocsin/api/access';
import { freePort } from '@tocsin/common/testing/free-port';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { CLIENT_SECRET, OpenIdProvider } from '../../support/openid-provider';
import { TempDirectory } from '../../support/temp-directory';
import { Started } from '../../support/started';
import { waitFor } from '../../support/wait-for';
import { SimulatedCluster } from '../support/simulated-cluster';
import { aSilence, call, CONFIG, Installation, open, type Reply } from './installation';

const HOUR_MS = 3_600_000;

const accessFile = (issuer: string) => `
openid: { issuer: '${issuer}', client_id: tocsin, client_secret_file: client-secret }
roles:
  - { group: sre, role: admin }
  - { group: web, role: responder }
`;

/** Keeps cookies and follows redirects. */
class Browser {
  private readonly cookies = new Map<string, string>();

  get session(): { cookie: string } {
    return { cookie: `tocsin_session=${this.cookies.get('tocsin_session') ?? ''}` };
  }

  async get(url: string): Promise<Reply> {
    const cookie = Array.from(this.cookies, (pair) => pair.join('=')).join('; ');
    const reply = await call('GET', url, { headers: { cookie } });
    for (const header of reply.headers['set-cookie'] ?? []) {
      const [, name = '', value = ''] = /^([^=]*)=([^;]*)/.exec(header) ?? [];
      this.cookies.set(name, value);
    }
    return reply;
  }

  /** Signs in at the provider, and returns the address of the callback without opening it. */
  async visitProvider(account: string, next = ''): Promise<string> {
    let url = `${externalUrl}/login?next=${encodeURIComponent(next)}`;
    while (!url.includes('/login/callback?')) {
      const { headers, text } = await this.get(url.includes('/interaction/') ? `${url}?account=${account}` : url);
      if (headers.location === undefined) throw new Error(`no redirect from ${url}: ${text}`);
      url = new URL(headers.location, url).href;
    }
    return url;
  }

  async signIn(account: string, next = ''): Promise<Reply> {
    return this.get(await this.visitProvider(account, next));
  }
}

let externalUrl: string;
let provider: OpenIdProvider;
let tocsin: Installation;
const started = new Started();

beforeAll(async () => {
  const listen = { host: '127.0.0.1', port: await freePort() };
  externalUrl = `http://127.0.0.1:${listen.port}/tocsin`;
  provider = await OpenIdProvider.start([`${externalUrl}/login/callback`]);
  const allowsCors = (origin: string) => origin === 'http://karma.test';
  tocsin = await Installation.start(accessFile(provider.url), { listen: [listen], externalUrl, allowsCors });
});
afterAll(() => Promise.all([tocsin.stop(), provider.stop()]));
afterEach(() => started.stopAll());

async function signIn(account: string): Promise<{ cookie: string }> {
  const browser = new Browser();
  await browser.signIn(account);
  return browser.session;
}

const getMe = (session: { cookie: string }) => tocsin.call('GET', '/api/tocsin/v1/me', session);

async function follow(headers: { cookie: string }) {
  return (await open('GET', `${tocsin.url}/api/tocsin/v1/events`, { headers })).on('error', () => {}).resume();
}

/** Starts two more notifiers that accept the sessions. */
async function startCluster() {
  const directory = await started.add(new TempDirectory());
  directory.write('client-secret', CLIENT_SECRET);
  const options = {
    accessFile: directory.write('access.yml', accessFile(provider.url)),
    externalUrl,
    routePrefix: '/',
  };
  const cluster = await started.add(SimulatedCluster.start(() => CONFIG, { graceMs: 5_000 }));
  const restart = async (whileHalted = async () => {}) => {
    for (const notifier of cluster.notifiers) await cluster.during(notifier.halt());
    await whileHalted();
    for (const notifier of cluster.notifiers) await cluster.during(notifier.resume(cluster.place, options));
  };
  await restart();
  return { cluster, restart };
}

describe('OpenID Connect', () => {
  it('signs in someone with 151 groups, and returns to the alert', async () => {
    const browser = new Browser();
    const { headers } = await browser.signIn('alice', '#/alerts?alert=abc');
    expect(headers.location).toBe(`${externalUrl}/#/alerts?alert=abc`);
    expect(headers['set-cookie']?.[0]).toMatch(
      /^tocsin_session=.{1,1000}; Path=\/tocsin; Max-Age=43200; HttpOnly; SameSite=Lax$/,
    );
    expect((await getMe(browser.session)).json<Me>()).toMatchObject({
      login: 'alice@example.com',
      roles: ['responder'],
    });
    expect(tocsin.lines.join()).not.toContain(CLIENT_SECRET);
  });

  it('shows the person and the log what arrived, and which line gave the role', async () => {
    const { grants, received } = (await getMe(await signIn('alice'))).json<Me>();
    expect(grants).toEqual([{ line: 5, role: 'responder', subject: 'group', name: 'web' }]);
    expect(received).toEqual({
      claims: ['email', 'email_verified', 'groups', 'sub'],
      groups: expect.arrayContaining(['web', 'a-group-of-another-department-0', '…']),
      noGroupsReason: null,
    });
    expect(tocsin.lines.findLast((line) => line.startsWith('Signed in'))).toMatch(
      /"roles":"responder from line 5 \(group web\)","claims":"email,[^"]*","groups":"web,.*department-149"/,
    );
  });

  it('names the provider in a 401, and does not make the browser ask for a password', async () => {
    const { status, headers } = await getMe({ cookie: '' });
    expect([status, headers['tocsin-sign-in'], headers['www-authenticate']]).toEqual([
      401,
      new URL(provider.url).host,
      'Bearer',
    ]);
  });

  it.each(['https://evil.test', '//evil.test', '/\\evil.test', '#\r\nSet-Cookie: a=b'])(
    'stays on the site with next=%j',
    async (next) => {
      const { headers } = await new Browser().signIn('alice', next);
      expect(headers.location?.replace(/#[!-~]*$/, '')).toBe(`${externalUrl}/`);
    },
  );

  it('rejects a callback in another browser, even one that has begun a login of its own', async () => {
    const callback = await new Browser().visitProvider('alice');
    const victim = new Browser();
    await victim.get(`${externalUrl}/login`);
    const { status, headers } = await victim.get(callback);
    expect([status, headers['set-cookie']]).toEqual([400, undefined]);
  });

  it('completes the logins of two tabs', async () => {
    const browser = new Browser();
    const callbacks = [await browser.visitProvider('alice', '#/a'), await browser.visitProvider('alice', '#/b')];
    for (const callback of callbacks) expect((await browser.get(callback)).status).toBe(302);
  });

  it('shows why the provider is unreachable only in the log', async () => {
    const other = await started.add(Installation.start(accessFile('http://127.0.0.1:1'), { externalUrl }));
    const { text } = await other.call('GET', '/login');
    expect(text).toContain('no response from 127.0.0.1:1');
    expect(text).not.toContain('connection refused');
    expect(other.lines.join()).toContain('connection refused');
  });

  it('rejects an email address that the provider has not verified', async () => {
    const { status, text, headers } = await new Browser().signIn('mallory');
    expect([status, text, headers['set-cookie']]).toEqual([403, expect.stringContaining('not verified'), undefined]);
  });
});

describe('a session', () => {
  it('cannot be edited, or made from the cookie of a login', async () => {
    const { cookie } = await signIn('alice');
    const [content = '', signature] = cookie.slice('tocsin_session='.length).split('.');
    const edited = Buffer.from(Buffer.from(content, 'base64url').toString().replace('web', 'sre')).toString(
      'base64url',
    );
    const { headers } = await new Browser().get(`${externalUrl}/login`);
    const [, attempt] = /=([^;]*)/.exec(headers['set-cookie']?.[0] ?? '') ?? [];
    for (const value of [`${edited}.${signature}`, `${edited}.`, edited, attempt]) {
      expect((await getMe({ cookie: `tocsin_session=${value}` })).status).toBe(401);
    }
  });

  it.each([
    { origin: 'http://evil.test' },
    { origin: 'http://127.0.0.1:1', 'sec-fetch-site': 'same-site' },
    { origin: 'http://karma.test' },
  ])('changes nothing for another origin: %j', async (headers) => {
    const session = { ...(await signIn('sam')), ...headers };
    expect((await tocsin.call('POST', '/api/v2/silences', session, aSilence({ a: 'b' }))).status).toBe(403);
    expect((await tocsin.call('POST', '/logout', session)).status).toBe(403);
  });

  it('ends with its stream when the person signs out', async () => {
    const [session, other] = [await signIn('alice'), await signIn('alice')];
    const stream = await follow(session);
    const { headers } = await tocsin.call('POST', '/logout', session);
    expect(headers['set-cookie']?.[0]).toMatch(/^tocsin_session=; Path=\/tocsin; Max-Age=0/);
    await waitFor('the end of the stream', () => stream.destroyed);
    expect([(await getMe(session)).status, (await getMe(other)).status]).toEqual([401, 200]);
  });

  it('is audited when it begins and ends', async () => {
    await tocsin.call('POST', '/logout', await signIn('alice'));
    const reply = await tocsin.call('GET', '/api/tocsin/v1/audit?login=alice@example.com&limit=2', await signIn('sam'));
    expect(reply.json<AuditEntries>().entries).toMatchObject([
      { via: 'openid', action: 'sign-out', summary: 'signed out from 127.0.0.1' },
      { via: 'openid', action: 'sign-in', summary: 'signed in from 127.0.0.1' },
    ]);
  });

  it('stays ended on another notifier, and after a restart', async () => {
    const [headers, other] = [await signIn('sam'), await signIn('sam')];
    const { cluster, restart } = await startCluster();
    const listStatuses = async (session: { cookie: string }) => {
      const sent = cluster.notifiers.map(({ url }) => call('GET', `${url}/api/v2/silences`, { headers: session }));
      return (await Promise.all(sent)).map(({ status }) => status).join();
    };
    await cluster.during(call('POST', `${cluster.notifiers[0]?.url}/logout`, { headers }));
    await cluster.until('the end on both notifiers', async () => (await listStatuses(headers)) === '401,401');
    await restart();
    expect(await cluster.during(Promise.all([headers, other].map(listStatuses)))).toEqual(['401,401', '200,200']);
  });

  it('gets 503 until the sign-outs have been read, but its cookie can be deleted', async () => {
    const headers = await signIn('sam');
    const { cluster, restart } = await startCluster();
    await restart(() => cluster.interruptRedis('SIGKILL'));
    const url = cluster.notifiers[0]?.url;
    expect((await call('GET', `${url}/api/tocsin/v1/me`, { headers })).status).toBe(503);
    expect((await call('GET', `${url}/-/healthy`, { headers })).status).toBe(200);
    const reply = await call('POST', `${url}/logout`, { headers });
    expect([reply.status, reply.headers['set-cookie']?.[0]]).toEqual([503, expect.stringContaining('Max-Age=0')]);
  });

  // After SIGKILL, Redis comes back empty.
  it.each(['SIGSTOP', 'SIGKILL'] as const)(
    'works on two other notifiers after a %s of Redis, and the audit log keeps its changes',
    async (signal) => {
      const headers = await signIn('sam');
      const { cluster } = await startCluster();
      const urls = cluster.notifiers.map(({ url }) => url);
      const listComments = async (url: string) => {
        const reply = await call('GET', `${url}/api/tocsin/v1/audit`, { headers });
        const entries = reply.status === 200 ? reply.json<AuditEntries>().entries : [];
        return entries.map(({ login, summary }) => `${login}: ${/before|during \d/.exec(summary)?.[0]}`).join();
      };
      const silence = async (url: string, comment: string) => {
        const sent = call('POST', `${url}/api/v2/silences`, { headers, body: aSilence({ a: 'b' }, { comment }) });
        expect((await cluster.during(sent)).status).toBe(200);
        await cluster.pass(10);
      };

      await silence(urls[0] ?? '', 'before');
      await cluster.interruptRedis(signal);
      for (const [at, url] of urls.entries()) {
        await cluster.until('outage mode', async () =>
          (await call('GET', `${url}/-/ready`)).text.includes('is in outage mode'),
        );
        await silence(url, `during ${at}`);
      }
      await cluster.resumeRedis();
      const expected = ['during 1', 'during 0', 'before'].map((comment) => `sam@example.com: ${comment}`).join();
      for (const url of urls)
        await cluster.until('all entries', async () => (await listComments(url)) === expected, 60_000);
    },
  );

  it('is valid on a notifier whose clock is a minute behind, but not an hour', async () => {
    const session = await signIn('alice');
    tocsin.clock.move(-60_000);
    expect((await getMe(session)).status).toBe(200);
    tocsin.clock.move(-HOUR_MS);
    expect((await getMe(session)).status).toBe(401);
    tocsin.clock.move(HOUR_MS + 60_000);
  });

  it('ends with its stream after 12 hours', async () => {
    const session = await signIn('alice');
    tocsin.clock.move(11 * HOUR_MS);
    const stream = await follow(session);
    expect(stream.statusCode).toBe(200);
    tocsin.clock.move(HOUR_MS);
    expect((await getMe(session)).status).toBe(401);
    await waitFor('the end of the stream', () => stream.destroyed);
  });
});
