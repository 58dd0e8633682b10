import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { freePort } from '@tocsin/common/testing/free-port';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { webhookConfig } from '../../support/configs';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterEach(() => started.stopAll());

/** A file on a full disk. */
async function fullFile(): Promise<number> {
  const file = openSync('/dev/full', 'w');
  await started.add({ stop: async () => closeSync(file) });
  return file;
}

function start(args: readonly string[], output: number | 'pipe', errors = output): ChildProcess {
  return spawn(PROGRAM, args, { env: { ...process.env, REDIS_URL: '' }, stdio: ['ignore', output, errors] });
}

async function startNotifier(sinkUrl: string, output: number | 'pipe') {
  const directory = await started.add(new TempDirectory());
  directory.write('alertmanager.yml', webhookConfig(sinkUrl, { groupWaitMs: 0, groupIntervalMs: 1_000 }));
  const address = `127.0.0.1:${await freePort()}`;
  const flags = {
    'config.file': directory.file('alertmanager.yml'),
    'storage.path': directory.file('data'),
    'web.listen-address': address,
  };
  const child = start(['notifier', ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)], output);
  const ended = once(child, 'exit');
  await started.add({
    stop: async () => {
      child.kill('SIGKILL');
      await ended;
    },
  });
  const url = `http://${address}`;
  await waitFor('the notifier', async () => child.exitCode !== null || (await fetch(`${url}/-/ready`)).ok);
  return { url, child, ended };
}

describe('a notifier whose log cannot be written', () => {
  it.each([
    ['on a full disk', fullFile],
    ['after their reader has ended', async () => 'pipe' as const],
  ])('continues %s', async (_, open) => {
    const sink = await started.add(WebhookSink.start());
    const { url, child, ended } = await startNotifier(sink.url, await open());
    child.stdout?.destroy();
    child.stderr?.destroy();
    expect((await fetch(`${url}/-/reload`, { method: 'POST' })).status).toBe(200);
    await postAlerts(url, [anAlert({ group: 'a' })]);
    await waitFor('the notification', () => sink.accepted.length > 0);
    child.kill('SIGTERM');
    expect(await ended).toEqual([0, null]);
  });
});

describe('a command whose output cannot be written', () => {
  it('says so on a full disk', async () => {
    const child = start(['--help'], await fullFile(), 'pipe');
    const ended = once(child, 'close');
    expect(await text(child.stderr as Readable)).toBe(
      'tocsin: error: cannot write to standard output: ENOSPC: no space left on device, write\n',
    );
    expect(await ended).toEqual([1, null]);
  });

  it('ends like other programs when the reader closes the pipe', async () => {
    const child = start(['--help'], 'pipe');
    child.stdout?.destroy();
    expect(await once(child, 'exit')).toEqual([141, null]);
  });
});
