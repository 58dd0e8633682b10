import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@tocsin/common/testing/free-port';
import { afterAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { missingPrograms } from '../../support/missing-programs';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const CACHE = fileURLToPath(new URL('../../../node_modules/.cache/tocsin-ntfy', import.meta.url));
const isOnPath = spawnSync('ntfy', ['--help']).error === undefined;
const missing = isOnPath ? '' : missingPrograms('micromamba');

const started = new Started();
afterAll(() => started.stopAll());

/** Returns the command for ntfy. Unless it is on the PATH, the first call downloads it from conda-forge. */
function provideNtfy(): string {
  if (isOnPath) return 'ntfy';
  const program = join(CACHE, 'bin', 'ntfy');
  const create = ['create', '--yes', '--quiet', '--prefix', CACHE, '--channel', 'conda-forge', 'ntfy'];
  if (!existsSync(program)) execFileSync('micromamba', create, { stdio: 'inherit' });
  return program;
}

/** A message as ntfy's server hands it to the apps. */
interface Message {
  readonly sequence_id: string;
  readonly title: string;
  readonly priority: number;
  readonly actions?: readonly { readonly label: string; readonly url: string }[];
}

describe.skipIf(missing !== '')(`a real ntfy server${missing}`, () => {
  it('gets a page whose button acknowledges, and updates that replace it', { timeout: 300_000 }, async () => {
    const directory = await started.add(new TempDirectory());
    const [ntfyPort, port] = [await freePort(), await freePort()];
    const ntfyUrl = `http://127.0.0.1:${ntfyPort}`;
    const args = ['serve', `--listen-http=127.0.0.1:${ntfyPort}`, '--visitor-request-limit-burst=100000'];
    const server = await RunningProcess.spawn({ command: provideNtfy(), args, cwd: directory.path });
    await started.add({ stop: async () => void (await server.kill()) });
    await waitFor('ntfy to start', () =>
      fetch(`${ntfyUrl}/v1/health`).then(
        ({ ok }) => ok,
        () => false,
      ),
    );

    const config = `
global: { ntfy_api_url: "${ntfyUrl}" }
route: { receiver: db, group_wait: 0s, group_interval: 1s }
receivers: [{ name: db }]
`;
    const onCall = `
people: { alice: { contacts: [{ ntfy: alice }] } }
escalation_policies: { db: { steps: [{ notify: [person: alice] }] } }
`;
    const flags = [
      `--oncall.file=${directory.write('oncall.yml', onCall)}`,
      `--web.listen-address=127.0.0.1:${port}`,
      `--web.external-url=http://127.0.0.1:${port}`,
    ];
    const notifier = await started.add(startNotifier({ config, flags }));
    const listMessages = async (): Promise<Message[]> => {
      const lines = (await (await fetch(`${ntfyUrl}/alice/json?poll=1`)).text()).split('\n').filter(Boolean);
      return lines.map((line) => JSON.parse(line) as Message);
    };
    const waitForMessages = (count: number) =>
      waitFor(`${count} messages`, async () => (await listMessages()).length >= count);

    const alert = anAlert({ alertname: 'DiskFull', severity: 'critical' });
    await postAlerts(notifier.url, [alert]);
    await waitForMessages(1);
    const [page] = await listMessages();
    const button = page?.actions?.find(({ label }) => label === 'Acknowledge');
    expect((await fetch(button?.url ?? '', { method: 'POST' })).status).toBe(200);
    await waitForMessages(2);
    await postAlerts(notifier.url, toResolved([alert]));
    await waitForMessages(3);

    const id = page?.sequence_id;
    expect(id).toMatch(/^\w{32}$/);
    expect(await listMessages()).toMatchObject([
      { sequence_id: id, priority: 5, title: expect.stringContaining('[FIRING:1]') },
      { sequence_id: id, priority: 2, title: expect.stringContaining('[ACKNOWLEDGED]') },
      { sequence_id: id, priority: 2, title: expect.stringContaining('[RESOLVED]') },
    ]);
  });
});
