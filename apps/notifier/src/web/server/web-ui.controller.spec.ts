import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Module } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { Home } from '@tocsin/http/server/home.controller';
import { HttpServer } from '@tocsin/http/server/http-server';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { WebUiController, WebUiOptions } from './web-ui.controller';
import { WebUiFiles } from './web-ui-files.loader';

let folder: string;
let server: HttpServer;
let url: string;

async function start(routePrefix = ''): Promise<void> {
  @Module({
    controllers: [WebUiController],
    providers: [
      { provide: Home, useValue: { name: 'Things', version: '1', links: ['metrics'] } },
      { provide: WebUiOptions, useValue: {} },
      { provide: WebUiFiles, useValue: new WebUiFiles(`${folder}/`) },
    ],
  })
  class TestModule {}
  server = await HttpServer.create({ module: TestModule, log: nullLog, routePrefix });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  url = `http://127.0.0.1:${port}${routePrefix}`;
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-page-'));
  writeFileSync(join(folder, 'index.html'), '<meta content="__NONCE__"><p>page</p>');
  writeFileSync(join(folder, 'app-1.js'), 'plain');
  writeFileSync(join(folder, 'app-1.js.gz'), gzipSync('packed'));
});
afterEach(async () => {
  await server.close();
  rmSync(folder, { recursive: true });
});

const browser = { accept: 'text/html,application/xhtml+xml,*/*;q=0.8' };

describe('GET /', () => {
  it('returns the web UI to browsers, each time with a new nonce', async () => {
    await start();
    const nonces = await Promise.all(
      [1, 2].map(async () => {
        const response = await fetch(`${url}/`, { headers: browser });
        const [, nonce = ''] = /content="(.+)"/.exec(await response.text()) ?? [];
        const policy = response.headers.get('content-security-policy') ?? '';
        expect(policy).toContain(`style-src 'self' 'nonce-${nonce}'`);
        expect(policy).toContain("script-src 'self';");
        expect(policy).not.toContain('unsafe');
        return nonce;
      }),
    );
    expect(new Set(nonces).size).toBe(2);
  });

  it.each([
    ['other clients', { accept: '*/*' }, true],
    ['browsers if the page was not built', browser, false],
  ])('returns a list of links to %s', async (_, headers, isBuilt) => {
    if (!isBuilt) rmSync(join(folder, 'index.html'));
    await start();
    expect(await (await fetch(`${url}/`, { headers })).text()).toContain('<a href="./metrics">');
  });

  it('redirects below a route prefix to a relative URL that ends with a slash', async () => {
    await start('/a/b');
    const response = await fetch(url, { headers: browser, redirect: 'manual' });
    expect([response.status, response.headers.get('location')]).toEqual([302, './b/']);
    expect(await (await fetch(url, { headers: browser })).text()).toContain('<p>page</p>');
  });
});

describe('GET /assets/…', () => {
  it.each([
    ['gzip, br', 'gzip', 'packed'],
    ['identity', null, 'plain'],
  ])('returns a file that can be cached forever, with accept-encoding %s', async (encoding, sent, text) => {
    await start();
    const response = await fetch(`${url}/assets/app-1.js`, { headers: { 'accept-encoding': encoding } });
    expect(response.headers.get('content-encoding')).toBe(sent);
    expect(response.headers.get('cache-control')).toBe('public, max-age=31536000, immutable');
    expect(response.headers.get('content-type')).toBe('text/javascript; charset=utf-8');
    expect(await response.text()).toBe(text);
  });

  it.each(['nope.js', 'index.html', '..%2f..%2fpackage.json', '%2e%2e%2findex.html'])(
    'does not return %s',
    async (name) => {
      await start();
      expect((await fetch(`${url}/assets/${name}`)).status).toBe(404);
    },
  );
});
