import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { freePort } from '@tocsin/common/testing/free-port';
import { afterEach, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempFolder } from '../../support/temp-folder';
import { waitFor } from '../../support/wait-for';

/** Runs the commands of "Try it" in `docs/oncall.md`, which use `examples/oncall`. */

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

const started = new Started();
afterEach(() => started.stopAll());

describe('the introduction to on-call', () => {
  it('notifies the second person, then everybody learns who acknowledged and that the alert has ended', async () => {
    const [start = '', fire = '', acknowledge = '', end = ''] = commandsOf('Try it');
    const ports = [await freePort(), await freePort()];
    const env = {
      REDIS_URL: '',
      INIT_CWD: ROOT,
      // The test waits for `Listening on`.
      TOCSIN_LOG_LEVEL: 'info',
      TOCSIN_STORAGE_PATH: (await started.add(new TempFolder())).file('data'),
      TOCSIN_WEB_LISTEN_ADDRESS: `127.0.0.1:${ports[0]}`,
      TOCSIN_EVALUATOR_WEB_LISTEN_ADDRESS: `127.0.0.1:${ports[1]}`,
    };
    expect(start).toMatch(/^npm start -- /);
    const args = ['-c', start.replace('npm start --', 'exec sh scripts/start.sh')];
    const server = await started.add(
      RunningProcess.start({ command: 'bash', args, cwd: ROOT, env, listeners: 2, startLimitMs: 60_000 }),
    );
    const run = async (commands: string) => {
      const client = { TOCSIN_NOTIFIER_URL: `http://127.0.0.1:${ports[0]}` };
      const shell = await RunningProcess.spawn({ command: 'bash', args: ['-ec', commands], cwd: ROOT, env: client });
      expect(await shell.exited, shell.output).toMatchObject({ code: 0 });
    };
    /** What has been printed for this person, such as `FIRING first notification`. */
    const notified = (person: string) =>
      Array.from(
        server.output.matchAll(new RegExp(`\\[(\\w+)\\] .* to ${person} \\((\\w+ \\w+|\\w+)`, 'g')),
        ([, status, reason]) => `${status} ${reason}`,
      );

    await run(fire);
    await waitFor('alice to be notified', () => notified('alice').length > 0);
    await waitFor('bob to be notified', () => notified('bob').length > 0);
    expect(server.output.indexOf('to alice')).toBeLessThan(server.output.indexOf('to bob'));

    await run(acknowledge);
    for (const person of ['alice', 'bob']) {
      await waitFor(`${person} to learn who acknowledged`, () =>
        /^FIRING acknowledged/.test(notified(person)[1] ?? ''),
      );
    }
    await run(end);
    for (const person of ['alice', 'bob']) {
      await waitFor(`${person} to learn that the alert ended`, () => /^RESOLVED/.test(notified(person)[2] ?? ''));
    }
  });
});

/** The shell commands of a section, one text for each block. */
function commandsOf(title: string): string[] {
  const page = readFileSync(`${ROOT}docs/oncall.md`, 'utf8');
  const [, section = ''] = new RegExp(`^## ${title}\n(.*?)^## `, 'ms').exec(page) ?? [];
  return Array.from(section.matchAll(/^```sh\n(.*?)^```/gms), ([, commands = '']) => commands.trim());
}
