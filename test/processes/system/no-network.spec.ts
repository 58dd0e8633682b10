import { once } from 'node:events';
import { createServer } from 'node:net';
import { freePort } from '@tocsin/common/testing/free-port';
import { afterEach, describe, expect, it } from 'vitest';
import { getPort } from '../../support/get-port';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { waitFor } from '../../support/wait-for';

const SETUP = new URL('../../../scripts/lib/setup.mjs', import.meta.url).href;

const started = new Started();
afterEach(() => started.stopAll());

/** The first step of `npm start`, for a project with one package and an empty cache. */
async function install(registryPort: number): Promise<RunningProcess> {
  const directory = await started.add(new TempDirectory());
  const manifest = { dependencies: { ms: '2.1.3' } };
  directory.write('package.json', JSON.stringify(manifest));
  const packages = { '': manifest, 'node_modules/ms': { version: '2.1.3' } };
  directory.write('package-lock.json', JSON.stringify({ lockfileVersion: 3, packages }));
  const script = `await (await import('${SETUP}')).ensureInstalled('${directory.path}/')`;
  const env = {
    npm_config_registry: `http://127.0.0.1:${registryPort}/`,
    npm_config_noproxy: '127.0.0.1',
    npm_config_cache: directory.file('cache'),
  };
  return started.add(
    RunningProcess.spawn({ command: process.execPath, args: ['--input-type=module', '--eval', script], env }),
  );
}

describe('npm start without a network', () => {
  it('says so and ends, instead of trying again for minutes', async () => {
    const running = await install(await freePort());
    expect(await running.exited).toMatchObject({ code: 1 });
    expect(running.output).toContain('The packages cannot be installed without a network');
  });

  it('says so while it waits for a registry that does not respond', async () => {
    const registry = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
    await started.add({ stop: async () => void registry.close() });
    await once(registry, 'listening');
    const running = await install(getPort(registry.address()));
    await waitFor('the warning', () => running.output.includes('The package registry has not responded yet'));
    expect(running.hasEnded).toBe(false);
  });
});
