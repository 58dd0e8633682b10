import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterEach, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { WebhookSink } from '../support/webhook-sink';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const MINUTE_MS = 60_000;

const started = new Started();
afterEach(() => started.stopAll());

it('pages the second step for a flapping alert, however short repeat_interval is', async () => {
  const [alice, bob] = [await started.add(WebhookSink.start()), await started.add(WebhookSink.start())];
  const directory = await started.add(new TempDirectory());
  const onCall = `
people:
  alice: { contacts: [{ webhook: "${alice.url}" }] }
  bob: { contacts: [{ webhook: "${bob.url}" }] }
escalation_policies:
  db: { steps: [{ notify: [person: alice] }, { after: 8m, notify: [person: bob] }] }
`;
  const options = { onCallFile: directory.write('oncall.yml', onCall) };
  const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS), options));
  await notifier.start('{ route: { receiver: db, group_interval: 1m, repeat_interval: 1m }, receivers: [name: db] }');

  await notifier.fire(['a'], {}, 5 * MINUTE_MS);
  await notifier.pass(19 * MINUTE_MS);
  expect(bob.arrivals).toEqual([]);
  await notifier.fire(['a'], {}, 5 * MINUTE_MS);
  await notifier.pass(4 * MINUTE_MS);
  expect(bob.arrivals).toHaveLength(1);
});
