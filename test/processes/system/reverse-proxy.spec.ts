import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { fileURLToPath } from 'node:url';
import { freePort } from '@tocsin/common/testing/free-port';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const guide = readFileSync(fileURLToPath(new URL('../../../docs/security.md', import.meta.url)), 'utf8');
const started = new Started();
const authority = new TestAuthority();
let port = 0;
let notifierUrl = '';

/** Sends the path exactly as it is given, and returns the status. */
function send(method: string, path: string, user?: string): Promise<number> {
  const headers = { host: 'alerts.example.com', ...(user && { authorization: `Basic ${btoa(`${user}:secret`)}` }) };
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port, method, path, headers, ca: authority.ca };
    const sent = request(options, (response) => resolve(response.resume().statusCode ?? 0));
    sent.on('error', reject).end();
  });
}

/** Returns the routes that the notifier has served, from its metrics. */
async function listServedRoutes(): Promise<string[]> {
  const metrics = await (await fetch(`${notifierUrl}/metrics`)).text();
  const matches = metrics.matchAll(/^alertmanager_http_request_duration_seconds_count\{.*handler="([^"]+)"/gm);
  return [...new Set(Array.from(matches, ([, route = '']) => route))];
}

/** Returns paths that nginx or Tocsin might take for `path`, or for a signed link. */
function listSpellings(path: string): string[] {
  const encode = (character: string): string => `%${character.charCodeAt(0).toString(16)}`;
  const encoded = Array.from(path.slice(1), (one, at) => path.slice(0, at + 1) + encode(one) + path.slice(at + 2));
  const forms = [path, ...encoded, path.toUpperCase(), path.replaceAll('/', '//'), path.replaceAll('/', '/./')];
  const spellings = forms.flatMap((form) =>
    ['', '/', '//', '/.', '%2F', ';x', '?x', '#x', '%00', '%20'].map((end) => form + end),
  );
  const depth = path.split('/').length - 1;
  for (const dots of ['..', '%2e%2e', '.%2E', '%252e%252e', '..;']) {
    for (const slash of ['/', '%2F', '%252F', '\\', '%5C']) {
      const up = dots + slash;
      spellings.push(`/a/${up}${path.slice(1)}`, `/a/x/${up}${up}${path.slice(1)}`, `/x/${up}${path.slice(1)}`);
      for (const join of [slash, '?', '#', '%3F', '%23'])
        spellings.push(`${path}${join}${slash}${up.repeat(depth)}a/x`);
      spellings.push(`${path}${slash}${up.repeat(depth)}a${slash}x`);
    }
  }
  return [...spellings, `https://alerts.example.com${path}`];
}

beforeAll(async () => {
  const directory = await started.add(new TempDirectory());
  const args = [
    'notifier',
    `--config.file=${directory.write('alertmanager.yml', 'route: { receiver: a }\nreceivers: [{ name: a }]\n')}`,
    `--storage.path=${directory.file('data')}`,
    '--web.listen-address=127.0.0.1:0',
    '--web.external-url=https://alerts.example.com',
  ];
  const notifier = await started.add(RunningProcess.start({ command: PROGRAM, args, env: { REDIS_URL: '' } }));
  notifierUrl = `http://${notifier.addresses[0]}`;
  await waitFor('the notifier', async () => (await fetch(`${notifierUrl}/-/ready`)).ok);

  port = await freePort();
  const { cert, key } = authority.issue('alerts', 'DNS:alerts.example.com');
  directory.write('alerts.pem', cert);
  directory.write('alerts.key', key);
  const hash = `{SHA}${createHash('sha1').update('secret').digest('base64')}`;
  directory.write('users', `reader:${hash}\nalice:${hash}\n`);
  directory.write('on-call', `alice:${hash}\n`);
  const server = (/```nginx\n(.*?)```/s.exec(guide)?.[1] ?? '')
    .replace('443', `127.0.0.1:${port}`)
    .replaceAll('http://127.0.0.1:9093', notifierUrl)
    .replaceAll('/etc/nginx', directory.path);
  // cspell:ignore fastcgi uwsgi scgi
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  const main = 'daemon off; master_process off; pid nginx.pid; events {}';
  const config = directory.write('nginx.conf', `${main}\nhttp { access_log off; ${paths.join(' ')}\n${server}}`);
  await started.add(
    RunningProcess.spawn({ command: 'nginx', args: ['-p', directory.path, '-c', config, '-e', 'stderr'] }),
  );
  await waitFor('nginx', async () => (await send('GET', '/').catch(() => 0)) === 401);
});

afterAll(async () => {
  await started.stopAll();
  authority.remove();
});

// The tests build on each other: each allows more routes than the one before.
describe('the nginx configuration of docs/security.md', () => {
  it('lets a client without a login reach only signed links', async () => {
    const requests = [
      ['GET', '/api/v2/alerts'],
      ['GET', '/assets/x'],
      ['GET', '/api/v2/silence/x'],
      ['DELETE', '/api/v2/silence/x'],
      ['POST', '/-/reload'],
    ] as const;
    for (const [method, path] of requests) for (const spelling of listSpellings(path)) await send(method, spelling);
    const routes = await listServedRoutes();
    expect(routes.filter((route) => !['/-/ready', '/metrics'].includes(route))).toEqual(['/a/{token}']);
  });

  it('lets a reader change nothing', async () => {
    for (const spelling of listSpellings('/api/v2/silences')) await send('POST', spelling, 'reader');
    expect(await listServedRoutes()).not.toContain('/api/v2/silences');
    expect(await send('GET', '/api/v2/silences', 'reader')).toBe(200);
    expect(await listServedRoutes()).toContain('/api/v2/silences');
  });

  it('lets no one reload or download a backup', async () => {
    for (const path of ['/-/reload', '/-/snapshot']) {
      for (const spelling of listSpellings(path)) await send('POST', spelling, 'alice');
    }
    expect((await listServedRoutes()).filter((route) => /reload|snapshot/.test(route))).toEqual([]);
    expect(await send('POST', '/api/tocsin/v1/links/revoke', 'alice')).toBe(200);
  });
});
