import { execFileSync, spawnSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { freePort } from '@tocsin/common/testing/free-port';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CLIENT_SECRET, OpenIdProvider } from '../../support/openid-provider';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { waitFor } from '../../support/wait-for';
import { openPage, startBrowser } from './browser';
import { signInAtProvider, startGuardedNotifier } from './guarded-notifier';

const CACHE = fileURLToPath(new URL('../../../node_modules/.cache/tocsin-oauth2-proxy', import.meta.url));
const guide = readFileSync(fileURLToPath(new URL('../../../docs/access-control.md', import.meta.url)), 'utf8');

/** Returns the code block of the guide that begins with this text. */
function readBlock(start: string): string {
  return new RegExp(`\`\`\`\\w+\n(${start}.*?)\`\`\``, 's').exec(guide)?.[1] ?? '';
}

/** Finds oauth2-proxy on the PATH, or installs it from conda-forge. */
function provideOauth2Proxy(): string {
  if (spawnSync('oauth2-proxy', ['--version']).error === undefined) return 'oauth2-proxy';
  const program = `${CACHE}/bin/oauth2-proxy`;
  const create = ['create', '--yes', '--quiet', '--prefix', CACHE, '--channel', 'conda-forge', 'oauth2-proxy'];
  if (!existsSync(program)) execFileSync('micromamba', create, { stdio: 'inherit' });
  return program;
}

const started = new Started();
let browser: Browser;
let directory: TempDirectory;
let notifier: Awaited<ReturnType<typeof startGuardedNotifier>>;

beforeAll(async () => {
  directory = await started.add(new TempDirectory());
  notifier = await startGuardedNotifier(started, { login: readBlock('proxy: ') });
  browser = await startBrowser();
  await started.add({ stop: () => browser.close() });
});
afterAll(() => started.stopAll());

async function expectAcknowledgementBy(page: Page, login: string): Promise<void> {
  await page.getByRole('button', { name: 'Acknowledge', exact: true }).click();
  await page.getByText(`Acknowledged by ${login}`).first().waitFor();
}

/** Checks that links are open, and that neither a stranger nor the signed-in user can claim the group of the admins. */
async function expectHeadersToBeReplaced(page: Page, url: string): Promise<void> {
  const headers = { 'X-Forwarded-Email': 'sam@example.com', 'X-Forwarded-Groups': 'sre' };
  expect(await (await fetch(`${url}/a/x`, { headers })).text()).toContain('link');
  for (const path of ['/', '/a/..%2F', '/a/%2e%2e%2f']) {
    const response = await fetch(`${url}${path}api/tocsin/v1/audit`, { headers });
    expect(await response.text()).not.toContain('entries');
  }
  const status = await page.evaluate(
    async (sent) => (await fetch('api/tocsin/v1/audit', { headers: sent })).status,
    headers,
  );
  expect(status).toBe(403);
}

describe('the proxies of docs/access-control.md', () => {
  it('oauth2-proxy signs someone in, starting from a link to an alert', async () => {
    const url = `http://127.0.0.1:${await freePort()}`;
    const provider = await started.add(OpenIdProvider.start([`${url}/oauth2/callback`]));
    const documented = readBlock('provider = ')
      .replace('https://id.example.com', provider.url)
      .replace('https://alerts.example.com', url)
      .replace('http://127.0.0.1:9093', notifier.url);
    const args = [
      `--config=${directory.write('oauth2-proxy.cfg', documented)}`,
      `--http-address=${url}`,
      `--client-secret=${CLIENT_SECRET}`,
      `--cookie-secret=${randomBytes(16).toString('hex')}`,
      '--cookie-secure=false',
    ];
    await started.add(RunningProcess.spawn({ command: provideOauth2Proxy(), args }));
    await waitFor('oauth2-proxy', async () => (await fetch(`${url}/ping`)).ok);

    const { page } = await openPage(browser, `${url}/${notifier.links.web}`);
    await page.getByRole('button', { name: /^Sign in with/ }).click();
    await signInAtProvider(page, 'alice');
    await expectAcknowledgementBy(page, 'alice@example.com');
    await expectHeadersToBeReplaced(page, url);
    await page.context().close();
  });

  it('nginx signs someone in, starting from a link to an alert', async () => {
    const url = `http://127.0.0.1:${await freePort()}`;
    directory.write('users', `bob@example.com:{SHA}${createHash('sha1').update('secret').digest('base64')}\n`);
    const server = readBlock('server ')
      .replace('443 ssl', new URL(url).host)
      .replace(/^ *ssl_.*\n/gm, '')
      .replaceAll('http://127.0.0.1:9093', notifier.url)
      .replaceAll('/etc/nginx', directory.path);
    // cspell:ignore fastcgi uwsgi scgi
    const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
    const main = 'daemon off; master_process off; pid nginx.pid; events {}';
    const config = directory.write('nginx.conf', `${main}\nhttp { access_log off; ${paths.join(' ')}\n${server}}`);
    await started.add(
      RunningProcess.spawn({ command: 'nginx', args: ['-p', directory.path, '-c', config, '-e', 'stderr'] }),
    );
    await waitFor('nginx', async () => (await fetch(url)).status === 401);

    const httpCredentials = { username: 'bob@example.com', password: 'secret' };
    const { page } = await openPage(browser, `${url}/${notifier.links.db}`, { httpCredentials });
    await expectAcknowledgementBy(page, 'bob@example.com');
    await expectHeadersToBeReplaced(page, url);
    await page.context().close();
  });
});
