import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { Started } from '../../support/started';
import { startStandalone } from '../../support/tocsin';
import { sleep, waitFor } from '../../support/wait-for';
import { type Arrival, gist, WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterEach(() => started.stopAll());

const REPEATS = process.env['TOCSIN_LONG'] === '1' ? 4 : 1;

const GROUP_WAIT_MS = 3_500;
const GROUP_INTERVAL_MS = 4_000;
const REPEAT_INTERVAL_MS = 9_000;
/** Possible difference between two clocks of one machine. */
const CLOCK_MS = 100;
const LIMIT_MS = 100_000;

/** The route of the alerts stays the same. Every other configuration has another route before it, and another
 *  receiver. */
const config = (sinkUrl: string, turn: number) => `
route:
  receiver: sink
  group_by: [group]
  group_wait: ${GROUP_WAIT_MS}ms
  group_interval: ${GROUP_INTERVAL_MS}ms
  repeat_interval: ${REPEAT_INTERVAL_MS}ms
  ${turn % 2 === 0 ? '' : 'routes: [{ receiver: other, matchers: [\'team="nobody"\'] }]'}
receivers:
  ${turn % 2 === 0 ? '' : '- name: other'}
  - name: sink
    webhook_configs: [{ url: "${sinkUrl}" }]
`;

describe('reload every second', () => {
  // On a busy machine, notifications are late, and so are the ones after them. So only the earliest time of each
  // notification is checked: that of a repeated one depends on the previous one. All must arrive while reloads continue.
  // Their interval is shorter than all timers, so a timer that a reload restarts would never end.
  it('changes no timer and causes no notification', async () => {
    const sink = await started.add(WebhookSink.start());
    const tocsin = await started.add(startStandalone({ config: config(sink.url, 0) }));
    let isOver = false;
    const reloading = (async () => {
      for (let turn = 1; !isOver; turn++) {
        await sleep(1_000);
        tocsin.writeConfig(config(sink.url, turn));
        if (turn % 3 === 0) tocsin.process.signal('SIGHUP');
        else expect((await tocsin.reload()).status).toBe(200);
      }
    })();
    const count = async (group: string, wanted: number) =>
      waitFor(`message ${wanted} of ${group}`, () => sink.ofGroup(group)[wanted - 1], { limitMs: LIMIT_MS });

    const postedAtMs = Date.now();
    await postAlerts(tocsin.url, [
      anAlert({ alertname: 'a', group: 'g' }),
      anAlert({ alertname: 'x', group: 'quiet' }),
    ]);
    await count('g', 1);
    await postAlerts(tocsin.url, [anAlert({ alertname: 'b', group: 'g' })]);
    await Promise.all([count('g', 2 + REPEATS), count('quiet', 1 + REPEATS)]);
    isOver = true;
    await reloading;

    const firstMs = postedAtMs + GROUP_WAIT_MS;
    const [first, ...repeated] = sink.ofGroup('g');
    expectInTime('g: group_wait', first === undefined ? [] : [first], firstMs);
    expectInTime('g: group_interval, then repeats', repeated, firstMs + GROUP_INTERVAL_MS);
    expectInTime('quiet: group_wait, then repeats', sink.ofGroup('quiet'), firstMs);
  });
});

/** All notifications have the same content, and none was too early. */
function expectInTime(what: string, log: readonly Arrival[], earliestMs: number): void {
  expect(new Set(log.map((arrival) => gist(arrival))).size, `${what}: one content`).toBe(1);
  const earlyMs = log.map(({ atMs }, index) => {
    const before = log[index - 1];
    return (before === undefined ? earliestMs : before.atMs + REPEAT_INTERVAL_MS) - atMs;
  });
  expect(Math.max(...earlyMs), `${what}: ms too early`).toBeLessThan(CLOCK_MS);
}
