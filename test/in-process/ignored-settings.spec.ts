import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { gist, WebhookSink } from '../support/webhook-sink';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const MINUTE_MS = 60_000;
const ON_CALL = `
people: { alice: { contacts: [{ webhook: 'http://alice.test' }] } }
escalation_policies: { shop: { steps: [{ notify: [person: alice] }] } }
`;
const [FIRING, RESOLVED] = ['firing TocsinSettingsIgnored', 'resolved TocsinSettingsIgnored'];

const started = new Started();
afterEach(() => started.stopAll());

async function setUp() {
  const sink = await started.add(WebhookSink.start());
  const onCallFile = (await started.add(new TempDirectory())).write('oncall.yml', ON_CALL);
  const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS), { onCallFile }));
  const withoutShop = `
route: { receiver: ops, group_by: [alertname], group_wait: 1s, group_interval: 10s }
receivers:
  - { name: ops, webhook_configs: [{ url: '${sink.url}' }] }
`;
  const listSent = () => sink.accepted.map((arrival) => gist(arrival));
  return { notifier, withoutShop, withShop: `${withoutShop}  - { name: shop }\n`, listSent };
}

describe('the built-in alert TocsinSettingsIgnored', () => {
  it('fires from the reload that removes the receiver of a policy until the reload that adds it', async () => {
    const { notifier, withoutShop, withShop, listSent } = await setUp();
    await notifier.start(withShop);
    await notifier.pass(2 * MINUTE_MS);
    expect(listSent()).toEqual([]);

    await notifier.reload(withoutShop);
    await notifier.pass(2_000);
    expect(listSent()).toEqual([FIRING]);
    await notifier.pass(12 * MINUTE_MS);
    expect(await notifier.request('GET', '/api/v2/alerts')).toMatchObject([
      { annotations: { description: expect.stringMatching(/oncall\.yml:3:\d+: .*no receiver is called "shop"/) } },
    ]);

    await notifier.reload(withShop);
    await notifier.pass(11_000);
    expect(listSent()).toEqual([FIRING, RESOLVED]);
  });

  it('fires at a start, continues over a restart, and resolves at a start with corrected files', async () => {
    const { notifier, withoutShop, withShop, listSent } = await setUp();
    for (const config of [withoutShop, withoutShop]) {
      await notifier.start(config);
      await notifier.pass(11_000);
      expect(listSent()).toEqual([FIRING]);
      await notifier.halt();
    }
    await notifier.start(withShop);
    await notifier.pass(11_000);
    expect(listSent()).toEqual([FIRING, RESOLVED]);
  });
});
