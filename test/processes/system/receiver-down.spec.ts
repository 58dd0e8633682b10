import { afterAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { webhookConfig } from '../../support/configs';
import { Started } from '../../support/started';
import { startStandalone } from '../../support/tocsin';
import { sleep, waitFor } from '../../support/wait-for';
import { gist, type SinkBehavior, WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterAll(() => started.stopAll());

const GROUP_INTERVAL_MS = 2_000;
const TIMERS = { groupWaitMs: 500, groupIntervalMs: GROUP_INTERVAL_MS };

const OUTAGES: readonly [name: string, outage: SinkBehavior][] = [
  ['refuses connections', { kind: 'refuse' }],
  ['returns 503', { kind: 'status', status: 503 }],
  ['hangs', { kind: 'hang' }],
];

describe('receiver', () => {
  it.concurrent.each(OUTAGES)(
    'that %s is notified only of current alerts and of resolved ones that it knows, once it works again',
    async (_, outage) => {
      const sink = await started.add(WebhookSink.start());
      const tocsin = await started.add(startStandalone({ config: webhookConfig(sink.url, TIMERS, '3s') }));
      const known = anAlert({ alertname: 'known', group: 'notified before the outage' });
      const missed = anAlert({ alertname: 'missed', group: 'fires and resolves during the outage' });
      const lasting = anAlert({ alertname: 'lasting', group: 'fires during the outage and after' });

      await postAlerts(tocsin.url, [known]);
      await waitFor('the first notification', () => sink.accepted.length === 1);
      await sink.behave(outage);
      await postAlerts(tocsin.url, [missed, lasting]);
      // Long enough for attempts to be in flight when the alerts resolve.
      await sleep(GROUP_INTERVAL_MS);
      await postAlerts(tocsin.url, toResolved([known, missed]));
      // Longer than a notification is retried (at least 10 s): it fails, and the next flush decides again.
      await sleep(11_000);
      await sink.behave({ kind: 'accept' });

      await waitFor(
        'the resolved notification of the known alert',
        () => sink.accepted.some((arrival) => gist(arrival) === 'resolved known'),
        {
          limitMs: 30_000,
        },
      );
      await waitFor(
        'the notification of the lasting alert',
        () => sink.accepted.some((arrival) => gist(arrival) === 'firing lasting'),
        {
          limitMs: 30_000,
        },
      );
      await sleep(2 * GROUP_INTERVAL_MS);
      expect(sink.accepted.map((arrival) => gist(arrival)).sort()).toEqual([
        'firing known',
        'firing lasting',
        'resolved known',
      ]);
    },
  );
});
