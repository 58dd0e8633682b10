import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { freePort } from '@tocsin/common/testing/free-port';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const PATIENT = { timeout: 180_000, interval: 200 };

const started = new Started();
afterAll(() => started.stopAll());

/** Copies the sources, so that the test can edit them. The copy shares this checkout's npm packages. */
function copyCheckout({ path }: TempDirectory): void {
  const sources = ['apps', 'libs', 'scripts', 'examples', 'docs/schemas', 'dist/ui', 'package.json', 'tsconfig.json'];
  for (const name of sources) cpSync(ROOT + name, `${path}/${name}`, { recursive: true });
  mkdirSync(`${path}/node_modules`);
  for (const name of readdirSync(`${ROOT}node_modules`)) {
    // The links to our own packages are relative, so their copies lead to the copied sources.
    if (name === '@tocsin') execFileSync('cp', ['-a', `${ROOT}node_modules/${name}`, `${path}/node_modules`]);
    else symlinkSync(`${ROOT}node_modules/${name}`, `${path}/node_modules/${name}`);
  }
}

describe('npm run dev', () => {
  it('applies saved changes, survives a syntax error, and stops everything', { timeout: 900_000 }, async () => {
    const checkout = await started.add(new TempDirectory());
    copyCheckout(checkout);
    const address = `127.0.0.1:${await freePort()}`;
    const flags = [`--web.listen-address=${address}`, '--evaluator.web.listen-address=127.0.0.1:0', '--inspect=0'];
    const dev = spawn(process.execPath, [checkout.file('scripts/dev.mjs'), ...flags], {
      env: { ...process.env, REDIS_URL: '' },
    });
    onTestFinished(() => void dev.kill());
    let output = '';
    for (const stream of [dev.stdout, dev.stderr])
      stream.on('data', (chunk) => (output += stripVTControlCharacters(String(chunk))));
    const waitForOutput = (text: string | RegExp) => expect.poll(() => output, PATIENT).toMatch(text);
    const append = (path: string, text: string) => {
      output = '';
      writeFileSync(checkout.file(path), readFileSync(ROOT + path, 'utf8') + text);
    };

    const viteAddress = /Local: +(\S+)\n/;
    await waitForOutput(viteAddress);
    const readyUrl = `${viteAddress.exec(output)![1]}-/ready`;
    await waitForOutput('Debugger listening');
    await expect.poll(async () => (await fetch(readyUrl)).ok, PATIENT).toBe(true);

    const service = 'apps/notifier/src/dispatch/flush/flush-group.service.ts';
    append(service, 'const {');
    await waitForOutput('the build failed');
    expect((await fetch(readyUrl)).ok).toBe(true);
    append(service, "console.log('changed service');");
    await waitForOutput('changed service');
    append('apps/notifier/src/receivers/templates/handlebars/layouts/tocsin.chat.hbs', 'changed layout');
    await waitForOutput('dev: starting');
    append('apps/metrics/src/thread/metrics.worker.ts', "console.log(new Error('changed worker').stack);");
    await waitForOutput(/changed worker\n.*metrics\.worker\.ts:\d+/);

    dev.kill('SIGINT');
    expect(await once(dev, 'exit')).toEqual([0, null]);
    await expect(fetch(readyUrl)).rejects.toThrow();
    await expect(fetch(`http://${address}`)).rejects.toThrow();
    expect(readdirSync(checkout.file('.dev'))).toEqual(['data', 'examples']);
  });
});
