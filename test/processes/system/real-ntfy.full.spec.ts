import { freePort } from '@tocsin/common/testing/free-port';
import { afterAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { MISSING_NTFY, NtfyServer } from '../../support/ntfy-server';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterAll(() => started.stopAll());

describe.skipIf(MISSING_NTFY !== '')(`a real ntfy server${MISSING_NTFY}`, () => {
  it('gets a page whose button acknowledges, and updates that replace it', { timeout: 300_000 }, async () => {
    const directory = await started.add(new TempDirectory());
    const ntfy = await started.add(NtfyServer.start());
    const port = await freePort();

    const config = `
global: { ntfy_api_url: "${ntfy.url}" }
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
    const listMessages = () => ntfy.listMessages('alice');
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
      { sequence_id: id, priority: 5, title: expect.stringContaining('Critical: ') },
      { sequence_id: id, priority: 2, title: expect.stringContaining('Acknowledged: ') },
      { sequence_id: id, priority: 2, title: expect.stringContaining('Resolved: ') },
    ]);
  });
});
