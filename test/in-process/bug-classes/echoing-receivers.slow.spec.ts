import type { Receivers } from '@tocsin/api/receivers';
import { createLogger } from '@tocsin/common/log/logger';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { integrationKinds } from '@tocsin/notifier/receivers/integration-kinds';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { ClockedNotifier } from '../support/clocked-notifier';
import { type EchoMode, EchoServers } from '../support/echo-server';
import { apiLeaks, leaks, stateLines } from '../support/leaks';
import { NOON_MS } from '../support/notifier-run';
import { echoedConfig } from './echoed-canaries';

const started = new Started();
afterEach(() => started.stopAll());

const modes: readonly EchoMode[] = ['rejects', 'fails', 'reports an error with status 200', 'redirects'];

/** Sends a test notification to each receiver, and returns the API's responses as JSON. */
async function testAllReceivers(notifier: ClockedNotifier): Promise<string> {
  const { receivers } = (await notifier.request('GET', '/api/tocsin/v1/receivers')) as Receivers;
  const results = receivers.map(({ name }) => notifier.request('POST', `/api/tocsin/v1/receivers/${name}/test`, {}));
  return JSON.stringify(await Promise.all(results));
}

// CI runs this file at a low priority, where hundreds of attempts can take minutes.
describe('secrets sent to receivers that repeat them', { timeout: 600_000 }, () => {
  it.each(modes)('do not appear in API, log or state if the receiver %s', async (mode) => {
    const servers = await started.add(EchoServers.start(mode));
    const directory = await started.add(new TempDirectory());
    let files = 0;
    const config = echoedConfig(servers, (text) => directory.write(`secret-${files++}`, `${text}\n`));
    const lines: string[] = [];
    const log = createLogger({ level: 'debug', format: 'json', write: (line) => void lines.push(line) });
    const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS), { log }));
    await notifier.start(config);
    await notifier.fire(['a', 'b']);
    // This is enough for several retries and a second flush.
    await notifier.pass(3_000);
    await notifier.resolve(['a']);
    await notifier.pass(3_000);

    // The receivers were sent the secrets.
    const targets = [servers.http, servers.secure].flatMap(({ requests }) => requests.map(({ target }) => target));
    for (const kind of integrationKinds.filter((name) => !/^(?:email|pushover)$/.test(name))) {
      expect([kind, targets.some((target) => target.includes(kind) || kind === 'slack')]).toEqual([kind, true]);
    }
    const received = JSON.stringify([servers.http.requests, servers.secure.requests]);
    expect(new Set(received.match(/CANARY-[\w-]+/g)).size).toBeGreaterThan(30);
    expect(servers.smtp.connections).toBeGreaterThan(0);

    const tested = await testAllReceivers(notifier);
    expect(tested).toContain('"body":');

    const found = [
      ...leaks('test notification', tested),
      ...(await apiLeaks(notifier, 'b')),
      ...lines.flatMap((line) => leaks('log', line)),
      ...stateLines(notifier).flatMap((line) => leaks('state', line)),
    ];
    expect(lines.some((line) => line.includes('Notify'))).toBe(true);
    expect(stateLines(notifier).length).toBeGreaterThan(20);
    expect([...new Set(found)]).toEqual([]);
  });
});
