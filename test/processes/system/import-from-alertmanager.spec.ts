import { afterAll, describe, expect, it } from 'vitest';
import { metric, postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { webhookConfig } from '../../support/configs';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { gist, WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterAll(() => started.stopAll());

const GROUP_INTERVAL_MS = 1_000;

describe('import from a real Alertmanager', () => {
  it('keeps its silences and does not repeat its notifications', async () => {
    const sink = await started.add(WebhookSink.start());
    const timers = { groupWaitMs: 100, groupIntervalMs: GROUP_INTERVAL_MS };
    // Debian's Alertmanager does not have `timeout` for webhooks.
    const config = webhookConfig(sink.url, timers).replace(/ *timeout: .*\n/, '');
    const tocsin = await started.add(startNotifier({ config }));
    await tocsin.process.stop();

    const old = await started.add(
      RunningProcess.start({
        command: 'prometheus-alertmanager',
        args: [
          `--config.file=${tocsin.directory.file('alertmanager.yml')}`,
          `--storage.path=${tocsin.directory.file('data')}`,
          `--web.listen-address=${new URL(tocsin.url).host}`,
          '--cluster.listen-address=',
        ],
      }),
    );
    const silenceId = await silence(tocsin.url, 'alertname', 'muted');
    const group = 'Zürich "1"';
    const notified = ['a', 'b'].map((alertname) => anAlert({ alertname, group }));
    const silenced = anAlert({ alertname: 'muted', group });
    await postAlerts(tocsin.url, [...notified, silenced]);
    // On a busy machine, the first notification may not contain all alerts.
    const last = () =>
      sink
        .ofGroup(group)
        .map((arrival) => gist(arrival))
        .at(-1);
    await waitFor('a notification of both alerts', () => last() === 'firing a, b');
    // At the next flush of the group, the notification has been recorded.
    const flushes = () => metric(tocsin.url, 'alertmanager_nflog_queries_total');
    const flushesBefore = (await flushes()) ?? 0;
    await waitFor('another flush', async () => ((await flushes()) ?? 0) > flushesBefore);
    expect(last()).toBe('firing a, b');
    const { length: sentBefore } = sink.ofGroup(group);
    await old.stop();

    await tocsin.restart();
    await postAlerts(tocsin.url, [...notified, silenced]);
    expect(await silenceIds(tocsin.url)).toEqual([silenceId]);

    // During the hold, a notification lists an older alert only if the imported log says that it was notified.
    await postAlerts(tocsin.url, [anAlert({ alertname: 'c', group })]);
    await waitFor('the notification of a new alert', () => sink.ofGroup(group).length > sentBefore);
    expect(sink.ofGroup(group)).toHaveLength(sentBefore + 1);
    expect(last()).toBe('firing a, b, c');
  });
});

async function silence(url: string, name: string, value: string): Promise<string> {
  const body = {
    matchers: [{ name, value, isRegex: false, isEqual: true }],
    startsAt: new Date().toISOString(),
    endsAt: new Date(Date.now() + 600_000).toISOString(),
    createdBy: 'ann',
    comment: 'planned work',
  };
  const response = await fetch(`${url}/api/v2/silences`, {
    method: 'POST',
    body: JSON.stringify(body),
    headers: { 'content-type': 'application/json' },
  });
  return ((await response.json()) as { silenceID: string }).silenceID;
}

async function silenceIds(url: string): Promise<string[]> {
  const silences = (await (await fetch(`${url}/api/v2/silences`)).json()) as { id: string }[];
  return silences.map(({ id }) => id);
}
