import { execFileSync } from 'node:child_process';
import { createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { freePort } from '@tocsin/common/testing/free-port';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { LOCK_LIMIT_MS, lockQuickStart } from '../../support/quick-start-lock';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

beforeAll(async () => (await lockQuickStart()).stop, LOCK_LIMIT_MS);

const started = new Started();
afterEach(() => started.stopAll());

describe('quick start', () => {
  /** Uses a port, unless another program does. */
  async function takePort(port: number): Promise<void> {
    const other = createServer();
    const listening = new Promise<void>(
      (resolve) => void other.once('error', () => resolve()).once('listening', resolve),
    );
    other.listen(port, '127.0.0.1');
    await listening;
    await started.add({ stop: async () => void other.close() });
  }

  /** Waits until the evaluator has the metrics of both servers. */
  async function scrapesItself(notifier: string, evaluator: string): Promise<void> {
    const query = encodeURIComponent('up{job="tocsin"} == 1');
    const instances = async (): Promise<string[]> => {
      const response = await fetch(`http://${evaluator}/api/v1/query?query=${query}`);
      const { data } = (await response.json()) as { data: { result: { metric: { instance: string } }[] } };
      return data.result.map(({ metric }) => metric.instance).sort();
    };
    await expect.poll(instances, { timeout: 20_000 }).toEqual([notifier, evaluator].sort());
  }

  it.each([
    [', even after a restart', async () => undefined, true],
    [', even if another program uses the port of its receiver', () => takePort(5001), false],
  ])('prints the notification of the example alert in its banner%s', async (_, prepare, restarts) => {
    await prepare();
    const directory = await started.add(new TempDirectory());
    const [port, evaluatorPort] = [await freePort(), await freePort()];
    const start = async () => {
      const server = await started.add(
        RunningProcess.spawn({
          command: 'sh',
          args: [`${ROOT}scripts/start.sh`, `--web.listen-address=127.0.0.1:${port}`],
          cwd: directory.path,
          env: {
            INIT_CWD: directory.path,
            REDIS_URL: '',
            TOCSIN_STORAGE_PATH: 'data',
            TOCSIN_EVALUATOR_WEB_LISTEN_ADDRESS: `127.0.0.1:${evaluatorPort}`,
          },
        }),
      );
      await waitFor('the banner', () => server.output.includes('/metrics/job/demo'), { limitMs: 60_000 });
      return server;
    };
    const paste = async (server: RunningProcess, ...commands: RegExp[]) => {
      for (const command of commands)
        execFileSync('sh', ['-c', command.exec(server.output)?.[0] ?? 'false'], { stdio: 'pipe' });
      const notified = () => server.output.match(/\[FIRING\] {2}to console\n.*HelloTocsin/g) ?? [];
      await waitFor('the notifications', () => notified().length === commands.length);
    };
    const first = await start();
    await paste(first, /.* alert add .*/, /.* alert add .*/, /curl .*alerts/);
    await scrapesItself(`127.0.0.1:${port}`, `127.0.0.1:${evaluatorPort}`);
    expect(first.output).not.toMatch(/level=INFO|from before/);
    if (!restarts) return;
    await first.stop();
    const second = await start();
    expect(second.output).toMatch(/Restored [3-6] alerts from the previous run/);
    await paste(second, /.* alert add .*/);
  });

  it('takes other ports if another program uses the usual ones, and scrapes itself there', async () => {
    for (const port of [9093, 8880]) await takePort(port);
    const directory = await started.add(new TempDirectory());
    const env = { REDIS_URL: '' };
    const server = await started.add(RunningProcess.spawn({ command: PROGRAM, args: [], cwd: directory.path, env }));
    await waitFor('the banner', () => server.output.includes('/metrics/job/demo'), { limitMs: 60_000 });
    const [, notifier = '', evaluator = ''] =
      /export TOCSIN_NOTIFIER_URL=http:\/\/(\S+) TOCSIN_EVALUATOR_URL=http:\/\/(\S+)\n/.exec(server.output) ?? [];
    expect(server.output).toContain(`another program uses port 9093, so Tocsin uses http://${notifier}\n`);
    expect(server.output).toContain(`another program uses port 8880, so Tocsin uses http://${evaluator}\n`);
    expect(`${notifier} ${evaluator}`).toMatch(/^127\.0\.0\.1:\d+ 127\.0\.0\.1:\d+$/);
    await scrapesItself(notifier, evaluator);
  });
});
