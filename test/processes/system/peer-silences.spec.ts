import { freePort } from '@tocsin/common/testing/free-port';
import { afterEach, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterEach(() => started.stopAll());

const HOUR_MS = 3_600_000;
const [OLD_POD, NEW_POD] = ['127.0.0.2', '127.0.0.3'];

/** Starts replicas as prometheus-operator does: each has its own address, the same port, and an empty directory. */
async function preparePods() {
  const port = await freePort();
  const redis = await started.add(startRedis());
  const start = async (command: string, host: string, flags: readonly string[]) => {
    const directory = await started.add(new TempDirectory());
    const args = [
      `--config.file=${directory.write('alertmanager.yml', 'route: {receiver: a}\nreceivers: [{name: a}]')}`,
      `--storage.path=${directory.file('data')}`,
      `--web.listen-address=${host}:${port}`,
      '--web.route-prefix=/alerts',
      ...flags,
    ];
    const process = await started.add(RunningProcess.start({ command, args, env: { REDIS_URL: redis.url } }));
    const url = `http://${host}:${port}/alerts`;
    await waitFor(`${host} to be ready`, async () => (await fetch(`${url}/-/ready`)).ok);
    return { url, process };
  };
  return {
    startAlertmanager: () => start('prometheus-alertmanager', OLD_POD, ['--cluster.listen-address=']),
    startTocsin: () =>
      start(PROGRAM, NEW_POD, [
        `--redis.prefix=${redis.prefix}`,
        `--cluster.peer=${OLD_POD}:9094`,
        `--cluster.peer=${NEW_POD}:9094`,
      ]),
  };
}

async function addSilence(url: string, comment: string, startsInMs = 0): Promise<string> {
  const body = JSON.stringify({
    matchers: [
      { name: 'alertname', value: 'Disk.*', isRegex: true },
      { name: 'env', value: 'prod', isRegex: false, isEqual: false },
    ],
    startsAt: new Date(Date.now() + startsInMs),
    endsAt: new Date(Date.now() + 2 * HOUR_MS),
    createdBy: 'alice',
    comment,
  });
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${url}/api/v2/silences`, { method: 'POST', headers, body });
  return ((await response.json()) as { silenceID: string }).silenceID;
}

async function listSilences(url: string): Promise<{ comment: string }[]> {
  return (await (await fetch(`${url}/api/v2/silences`)).json()) as { comment: string }[];
}

describe('a notifier that replaces an Alertmanager without a volume', () => {
  it('imports the active and pending silences of --cluster.peer before it is ready, once', async () => {
    const { startAlertmanager, startTocsin } = await preparePods();
    const { url } = await startAlertmanager();
    await addSilence(url, 'active');
    await addSilence(url, 'pending', HOUR_MS);
    const unexpired = await listSilences(url);
    await fetch(`${url}/api/v2/silence/${await addSilence(url, 'expired')}`, { method: 'DELETE' });

    const first = await startTocsin();
    expect(await listSilences(first.url)).toEqual(unexpired);
    await first.process.stop();

    await addSilence(url, 'later');
    expect(await listSilences((await startTocsin()).url)).toEqual(unexpired);
  });

  it('starts if no peer responds, and tries again at the next start', async () => {
    const { startAlertmanager, startTocsin } = await preparePods();
    const first = await startTocsin();
    await expect.poll(() => first.process.output).toContain('Cannot import silences from any --cluster.peer');
    await addSilence(first.url, 'own');
    await first.process.stop();

    await addSilence((await startAlertmanager()).url, 'imported');
    const silences = await listSilences((await startTocsin()).url);
    expect(silences.map(({ comment }) => comment).sort()).toEqual(['imported', 'own']);
  });
});
