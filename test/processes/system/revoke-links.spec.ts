import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { RunningProcess } from '../../support/process';
import { startOwnRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterEach(() => started.stopAll());

/** Starts a webhook that collects the paths of the links that it receives. */
async function startWebhook(): Promise<{ url: string; paths: string[] }> {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      paths.push(new URL((body as { link: string }).link).pathname);
      response.end();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  await started.add({ stop: async () => void server.close() });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, paths };
}

describe('tocsin links revoke', () => {
  it.each(['SQLite', 'Redis'])('revokes earlier links for good, with %s', async (store) => {
    const webhook = await startWebhook();
    const directory = await started.add(new TempDirectory());
    const env = { REDIS_URL: store === 'Redis' ? (await started.add(startOwnRedis([]))).url : '' };
    const config = `
route: { receiver: team, group_by: [alertname], group_wait: 0s }
receivers: [{ name: team, webhook_configs: [{ url: "${webhook.url}", payload: { link: "{{ .SilenceURL }}" } }] }]`;
    const startNotifier = async (data: string) => {
      const args = [
        'notifier',
        `--config.file=${directory.write('alertmanager.yml', config)}`,
        `--oncall.file=${directory.write('oncall.yml', 'people: {}')}`,
        `--storage.path=${directory.file(data)}`,
        '--web.listen-address=127.0.0.1:0',
        '--web.external-url=http://alerts.test',
      ];
      const process = await started.add(RunningProcess.start({ command: PROGRAM, args, env }));
      const url = `http://${process.addresses[0]}`;
      await waitFor('the notifier', async () => (await fetch(`${url}/-/ready`)).ok);
      return { process, url };
    };
    const first = await startNotifier('first');
    const other = store === 'Redis' ? await startNotifier('other') : first;
    const notify = async (alertname: string): Promise<string> => {
      const before = webhook.paths.length;
      await postAlerts(first.url, [anAlert({ alertname, instance: 'a' }), anAlert({ alertname, instance: 'b' })]);
      await waitFor('a notification', () => webhook.paths.length > before);
      return webhook.paths[before] ?? '';
    };
    const expectTitle = (url: string, title: string) =>
      expect.poll(async () => (await fetch(url)).text(), { timeout: 20_000 }).toContain(`<h1>${title}</h1>`);

    const earlier = await notify('Earlier');
    await expectTitle(other.url + earlier, '2 firing alerts');
    const args = ['links', 'revoke', `--notifier.url=${first.url}`];
    expect((await (await RunningProcess.spawn({ command: PROGRAM, args })).exited).code).toBe(0);
    await expectTitle(other.url + earlier, 'This link is not valid');
    const later = await notify('Later');
    await expectTitle(other.url + later, '2 firing alerts');

    await first.process.stop(30_000);
    const restarted = await startNotifier('first');
    await expectTitle(restarted.url + later, '2 firing alerts');
    await expectTitle(restarted.url + earlier, 'This link is not valid');
  });
});
