import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { getAlerts, metric, postAlerts, postBody } from '../../support/alertmanager-api';
import { anAlert, realisticAlert } from '../../support/alerts';
import { webhookConfig } from '../../support/configs';
import { mainThreadCpuSeconds } from '../../support/process-usage';
import { Started } from '../../support/started';
import { startStandalone, type Tocsin } from '../../support/tocsin';
import { sleep, waitFor } from '../../support/wait-for';
import { gist, WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterAll(() => started.stopAll());

const TIMERS = { groupWaitMs: 300, groupIntervalMs: 1_000 };

let sink: WebhookSink;
let tocsin: Tocsin;
beforeAll(async () => {
  sink = await started.add(WebhookSink.start());
  tocsin = await started.add(startStandalone({ config: webhookConfig(sink.url, TIMERS) }));
});

/** Checks that the server still works: it notifies about a new alert. */
async function expectStillWorking(server: Tocsin = tocsin, receiver: WebhookSink = sink): Promise<void> {
  const group = `still working ${receiver.groupNames.length}`;
  await postAlerts(server.url, [anAlert({ alertname: 'fine', group })]);
  await waitFor('a notification of another alert', () => receiver.ofGroup(group).length === 1);
}

const times = `"startsAt":"${new Date().toISOString()}"`;

describe('invalid request to /api/v2/alerts', () => {
  it.each([
    [
      'malformed JSON',
      '[{"labels":',
      400,
      { code: 400, message: expect.stringContaining('parsing alerts body from "" failed, because ') },
    ],
    [
      'an object instead of a list',
      '{"labels":{"a":"b"}}',
      400,
      { code: 400, message: expect.stringContaining('parsing alerts body') },
    ],
    [
      'a number as label value',
      '[{"labels":{"alertname":7}}]',
      400,
      { code: 400, message: expect.stringContaining('parsing alerts body') },
    ],
    [
      'no labels',
      '[{"annotations":{}}]',
      422,
      { code: 602, message: expect.stringContaining('0.labels in body is required') },
    ],
    [
      'invalid time',
      '[{"labels":{"a":"b"},"startsAt":"yesterday"}]',
      400,
      { code: 400, message: expect.stringContaining('parsing alerts body') },
    ],
    ['an empty label name', `[{"labels":{"":"b"},${times}}]`, 400, 'invalid label set: invalid name ""'],
    ['only empty label values', `[{"labels":{"a":""},${times}}]`, 400, 'at least one label pair required'],
    [
      'an end before the start',
      '[{"labels":{"a":"b"},"startsAt":"2026-01-02T00:00:00Z","endsAt":"2026-01-01T00:00:00Z"}]',
      400,
      'start time must be before end time',
    ],
  ])('is rejected with an error and changes nothing: %s', async (_, body, status, answer) => {
    const before = (await getAlerts(tocsin.url)).length;
    const response = await postBody(tocsin.url, body);
    expect(response.status).toBe(status);
    expect(await response.json()).toEqual(answer);
    expect(await getAlerts(tocsin.url)).toHaveLength(before);
    await expectStillWorking();
  });

  it('does not prevent notifications about its valid alerts', async () => {
    const good = anAlert({ alertname: 'good', group: 'mixed batch' });
    const response = await postBody(tocsin.url, JSON.stringify([anAlert({ '': 'x' }), good]));
    expect(response.status).toBe(400);
    await waitFor('a notification of the valid alert', () => sink.ofGroup('mixed batch').length === 1);
  });

  it('is rejected if its content type is not JSON', async () => {
    const response = await fetch(`${tocsin.url}/api/v2/alerts`, {
      method: 'POST',
      body: '[]',
      headers: { 'content-type': 'text/plain' },
    });
    expect(response.status).toBe(415);
    expect(await response.json()).toMatchObject({ code: 415 });
  });
});

describe('50 MB request', () => {
  const BYTES = 50_000_000;

  /** A process that is blocked for this long loses its leases. The test counts CPU time, which a stall doesn't add to. */
  const LEASE_SECONDS = 4;

  it('with invalid JSON is rejected, while other requests are served', async () => {
    const posting = postBody(tocsin.url, new Uint8Array(BYTES).fill('['.charCodeAt(0)));
    await sleep(300);
    const startSeconds = mainThreadCpuSeconds(tocsin.process.pid);
    expect((await fetch(`${tocsin.url}/-/healthy`)).status).toBe(200);
    const blockedSeconds = mainThreadCpuSeconds(tocsin.process.pid) - startSeconds;
    expect(blockedSeconds, 'work before another request is served').toBeLessThan(LEASE_SECONDS);
    const response = await posting;
    expect([400, 413]).toContain(response.status);
    expect((await response.text()).length, 'length of the error').toBeLessThan(1_000);
    await expectStillWorking();
  });

  it('with alerts is accepted or rejected as a whole, while other requests are served', async () => {
    const own = await started.add(WebhookSink.start());
    const server = await started.add(
      startStandalone({ config: withRoute(webhookConfig(own.url, TIMERS), 'nobody', 'job=kube-state-metrics') }),
    );
    const nowMs = Date.now();
    const alerts: string[] = [];
    for (let bytes = 0; bytes < BYTES; bytes += (alerts.at(-1) ?? '').length + 1) {
      alerts.push(JSON.stringify(realisticAlert(alerts.length, { startsAtMs: nowMs, endsAtMs: nowMs + 600_000 })));
    }
    const posting = postBody(server.url, `[${alerts.join(',')}]`);
    await expectStillWorking(server, own);
    const response = await posting;
    expect([200, 413]).toContain(response.status);
    const kept = await getAlerts(server.url, '?filter=job%3Dkube-state-metrics');
    expect(kept).toHaveLength(response.status === 200 ? alerts.length : 0);
    await expectStillWorking(server, own);
  });
});

describe('server', () => {
  /** How long a receiver may take to respond. */
  const HANGS_MS = 6_000;

  it('rejects an invalid configuration on reload and keeps the previous one', async () => {
    tocsin.writeConfig(
      'route: { receiver: nobody }\nreceivers: [{ name: sink, webhook_configs: [{ url: 7, nonsense: 1 }] }]\n',
    );
    const response = await tocsin.reload();
    const text = await response.text();
    expect(response.status).toBe(500);
    expect(text).toContain('failed to reload config: ');
    expect(text).toContain('nonsense');
    expect(await metric(tocsin.url, 'alertmanager_config_last_reload_successful')).toBe(0);
    await expectStillWorking();

    tocsin.writeConfig(webhookConfig(sink.url, TIMERS));
    expect((await tocsin.reload()).status).toBe(200);
    expect(await metric(tocsin.url, 'alertmanager_config_last_reload_successful')).toBe(1);
    await expectStillWorking();
  });

  it('counts failed evaluations and keeps notifying if the datasource is unreachable', async () => {
    const own = await started.add(WebhookSink.start());
    const rules = 'groups: [{ name: g, interval: 1s, rules: [{ alert: Never, expr: up == 0 }] }]\n';
    const server = await started.add(
      startStandalone({ config: webhookConfig(own.url, TIMERS), rules, datasourceUrl: 'http://127.0.0.1:9' }),
    );
    const series = 'prometheus_rule_evaluation_failures_total';
    await waitFor('the failed evaluation to be counted', async () => {
      const text = await (await fetch(`${server.evaluatorUrl}/metrics`)).text();
      return text.split('\n').some((line) => line.startsWith(series) && !line.endsWith(' 0'));
    });
    expect(server.process.output).toMatch(/ECONNREFUSED|refused/);
    await expectStillWorking(server, own);
  });

  it('notifies other receivers without delay if one hangs', async () => {
    const hanging = await started.add(WebhookSink.start());
    const healthy = await started.add(WebhookSink.start());
    await hanging.behave({ kind: 'hang' });
    const config = withRoute(
      webhookConfig(healthy.url, TIMERS),
      'hanging',
      'to=hanging',
      `{ url: "${hanging.url}", timeout: ${HANGS_MS}ms }`,
    );
    const server = await started.add(startStandalone({ config }));
    const stuck = Array.from({ length: 200 }, (_, n) => anAlert({ alertname: 'stuck', to: 'hanging', group: `${n}` }));
    await postAlerts(server.url, stuck);
    const held = await waitFor('the hanging receiver to hold requests', () => hanging.arrivals[0]);
    await postAlerts(server.url, [anAlert({ alertname: 'urgent', group: 'urgent' })]);
    const notification = await waitFor('a notification to the healthy receiver', () => healthy.ofGroup('urgent')[0]);
    expect(notification.atMs - held.atMs, 'time until the notification, while the first request hangs').toBeLessThan(
      HANGS_MS,
    );
    expect(gist(notification)).toBe('firing urgent');

    // When the receiver responds again, no notification was lost.
    await hanging.behave({ kind: 'accept' });
    await waitFor(
      'all delayed notifications',
      () => stuck.every(({ labels }) => isNotified(hanging, labels['group'] ?? '')),
      {
        limitMs: 60_000,
      },
    );
  });
});

/** Adds a receiver for some alerts to the configuration, with one webhook or none. */
function withRoute(config: string, receiver: string, matcher: string, webhook = ''): string {
  const routed = config.replace(
    'receivers:',
    `  routes: [{ receiver: ${receiver}, matchers: ['${matcher}'] }]\nreceivers:`,
  );
  return `${routed}  - name: ${receiver}\n    webhook_configs: [${webhook}]\n`;
}

function isNotified(sinkToAsk: WebhookSink, group: string): boolean {
  return sinkToAsk.ofGroup(group).some(({ status }) => status === 200);
}
