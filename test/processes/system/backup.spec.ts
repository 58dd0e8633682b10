import { rmSync, lstatSync, readdirSync } from 'node:fs';
import { tocsin as runInThisProcess } from '@tocsin/cli/testing/fake-server';
import { machineClock } from '@tocsin/common/time/clock';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { RunningProcess } from '../../support/process';
import { startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM, startStandalone, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { gist, WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterEach(() => started.stopAll());

const CONFIG = 'route: { receiver: team }\nreceivers: [{ name: team }]\n';
const RULES = 'groups: [{ name: a, interval: 1s, rules: [{ alert: Slow, expr: vector(1) }] }]';
const FLAGS = ['--web.enable-admin-api'];

async function run(...args: string[]): Promise<{ code: number | null; output: string }> {
  const command = await RunningProcess.spawn({ command: PROGRAM, args, env: { REDIS_URL: '' } });
  const { code } = await command.exited;
  return { code, output: command.output };
}

/** Returns since when the rule's alert has been firing, and the pushed metrics. */
async function readState({ evaluatorUrl }: Tocsin): Promise<{ activeAt: string; pushed: unknown }> {
  const read = async (path: string) => ((await (await fetch(evaluatorUrl + path)).json()) as { data: unknown }).data;
  const activeAt = await waitFor('the alert', async () => {
    const { alerts } = (await read('/api/v1/alerts')) as { alerts: { labels: object; activeAt: string }[] };
    return alerts.find(({ labels }) => Object.values(labels).includes('Slow'))?.activeAt;
  });
  return { activeAt, pushed: await read('/api/v1/metrics') };
}

/** Returns the files and directories below `data/` that other users may access. Sockets and links have no content. */
function listShared(directory: TempDirectory): string[] {
  return readdirSync(directory.file('data'), { recursive: true, encoding: 'utf8' }).filter((name) => {
    const stats = lstatSync(directory.file(`data/${name}`));
    return (stats.isFile() || stats.isDirectory()) && (stats.mode & 0o077) !== 0;
  });
}

describe('tocsin backup and tocsin restore', () => {
  it('move rule states and pushed metrics from SQLite to Redis and back', async () => {
    const files = await started.add(new TempDirectory());
    files.write('rules.yml', RULES);
    const options = { config: CONFIG, ruleFile: files.file('rules.yml'), flags: FLAGS };
    const backup = files.file('backup');
    const moveOut = async (tocsin: Tocsin): Promise<void> => {
      expect(await run('backup', backup, `--notifier.url=${tocsin.url}`)).toMatchObject({ code: 0 });
      await tocsin.kill();
    };

    const first = await started.add(startStandalone(options));
    await fetch(`${first.evaluatorUrl}/metrics/job/nightly`, { method: 'PUT', body: 'nightly_files 42\n' });
    const state = await readState(first);
    expect(JSON.stringify(state.pushed)).toContain('nightly_files');
    await moveOut(first);
    expect(listShared(first.directory)).toEqual([]);

    const redis = await started.add(startRedis());
    const toRedis = await run('restore', backup, `--redis.url=${redis.url}`, `--redis.prefix=${redis.prefix}`);
    expect(toRedis).toMatchObject({ code: 0 });
    const second = await started.add(startStandalone({ ...options, redis }));
    expect(await readState(second)).toEqual(state);
    await moveOut(second);

    const directory = new TempDirectory();
    expect(await run('restore', backup, `--storage.path=${directory.file('data')}`)).toMatchObject({ code: 0 });
    expect(listShared(directory)).toEqual([]);
    expect(await readState(await started.add(startStandalone({ ...options, directory })))).toEqual(state);
  });

  it.each([
    { restore: 'over the same state', ageMs: 0, isLost: false, restoreFlags: [] },
    { restore: 'of an old backup', ageMs: 3_600_000, isLost: true, restoreFlags: [] },
    { restore: 'with --notify-again', ageMs: 0, isLost: true, restoreFlags: ['--notify-again'] },
  ])(
    'page for an alert that has resolved and fired again, after a restore $restore',
    async ({ ageMs, isLost, restoreFlags }) => {
      const sink = await started.add(WebhookSink.start());
      const config = `
route: { receiver: team, group_by: [alertname], group_wait: 0s, group_interval: 1s }
receivers: [{ name: team, webhook_configs: [{ url: "${sink.url}" }] }]
`;
      const flags = [...FLAGS, '--rules.alert.resend-delay=1s'];
      const tocsin = await started.add(startStandalone({ config, rules: RULES, flags }));
      const listSent = () => sink.accepted.map((arrival) => gist(arrival));
      await waitFor('the first notification', () => listSent().length === 1);
      const backup = tocsin.directory.file('backup');
      expect(await run('backup', backup, `--notifier.url=${tocsin.url}`)).toMatchObject({ code: 0 });
      tocsin.writeRules(RULES.replace('vector(1)', 'vector(1) > 1'));
      await fetch(`${tocsin.evaluatorUrl}/-/reload`, { method: 'POST' });
      await waitFor('the resolution', () => listSent().length === 2);
      await tocsin.kill();

      if (isLost) rmSync(tocsin.directory.file('data'), { recursive: true });
      const later = vi.spyOn(machineClock, 'nowMs').mockReturnValue(Date.now() + ageMs);
      const restored = await runInThisProcess(
        'restore',
        backup,
        `--storage.path=${tocsin.directory.file('data')}`,
        ...restoreFlags,
      );
      later.mockRestore();
      expect(restored).toMatchObject({ code: 0 });
      tocsin.writeRules(RULES);
      await tocsin.restart();
      await waitFor('the second page', () => listSent().length === 3);
      expect(listSent()).toEqual(['firing Slow', 'resolved Slow', 'firing Slow']);
    },
  );
});

describe('tocsin reload', () => {
  it('reloads both servers, and prints the errors of each', async () => {
    const tocsin = await started.add(startStandalone({ config: CONFIG, rules: RULES }));
    const reload = () => run('reload', `--notifier.url=${tocsin.url}`, `--evaluator.url=${tocsin.evaluatorUrl}`);
    expect(await reload()).toEqual({ code: 0, output: 'Reloaded the notifier.\nReloaded the evaluator.\n' });

    tocsin.writeConfig(CONFIG.replace('receiver: team', 'receiver: nobody'));
    tocsin.writeRules(RULES.replace('vector(1)', 'vector(1'));
    const { code, output } = await reload();
    expect(code).toBe(1);
    expect(output).toMatch(
      /cannot reload the notifier.*alertmanager\.yml.*nobody.*cannot reload the evaluator.*rules\.yml/s,
    );

    await tocsin.kill();
    expect(await reload()).toMatchObject({ code: 1, output: expect.stringContaining('connection refused') });
  });
});
