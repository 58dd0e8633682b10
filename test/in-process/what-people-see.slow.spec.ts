import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const MINUTE_MS = 60_000;

const started = new Started();
afterEach(() => started.stopAll());

const toConfig = (url: string) => `
route: { receiver: db, group_wait: 500ms, group_interval: 1m }
receivers: [{ name: db }, { name: pager, webhook_configs: [{ url: "${url}", max_alerts: 1 }] }]
`;

const toOnCall = (url: string, target: string) => `
people: { alice: { contacts: [{ webhook: "${url}" }] } }
escalation_policies: { db: { steps: [{ notify: [${target}] }] } }
`;

interface WebhookBody {
  readonly loudness: string;
  readonly alerts: readonly { readonly status: string; readonly labels: { readonly alertname: string } }[];
}

/** Starts a notifier whose only step pages `target`, and fires the alerts `names`. `messages` has what follows the first page. */
async function startEscalation(names: readonly string[], target = 'person: alice') {
  const peer = await started.add(HttpPeer.start());
  const url = `${peer.origin()}/`;
  const directory = await started.add(new TempDirectory());
  directory.write('oncall.yml', toOnCall(url, target));
  const options = { onCallFile: directory.file('oncall.yml') };
  const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS), options));
  /** Such as `page: a firing, b resolved`. */
  const messages: string[] = [];
  peer.answer = ({ body }, response) => {
    response.writeHead(200).end();
    const { loudness, alerts } = JSON.parse(body) as WebhookBody;
    const states = alerts.map(({ labels, status }) => `${labels.alertname} ${status}`);
    messages.push(`${loudness === 'call' ? 'page' : 'update'}: ${states.join(', ')}`);
  };
  await notifier.start(toConfig(url));
  await notifier.fire(names);
  await notifier.pass(1_000);
  messages.length = 0;
  const acknowledge = async (how: 'with names' | 'without names') => {
    const { groups } = (await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
    const { id, alerts } = groups[0]!;
    const body = { by: 'alice', ...(how === 'with names' && { alerts }) };
    await notifier.request('POST', `/api/tocsin/v1/groups/${id}/acknowledgement`, body);
  };
  return { notifier, messages, acknowledge };
}

describe('an acknowledgement', () => {
  it.each(['a', 'b'])('without names does not cover %s, which has fired since the last "resolved"', async (name) => {
    const { notifier, messages, acknowledge } = await startEscalation(['a']);
    await notifier.resolve(['a']);
    await notifier.pass(MINUTE_MS);
    await notifier.fire([name]);
    await expect(acknowledge('without names')).rejects.toThrow('are new');
    await notifier.pass(MINUTE_MS);
    expect(messages).toEqual(['update: a resolved', `page: ${name} firing`]);
  });

  it('of an alert that was not sent yet is followed by an update about it, and by its end', async () => {
    const { notifier, messages, acknowledge } = await startEscalation(['a']);
    await notifier.fire(['b']);
    await acknowledge('with names');
    await notifier.pass(MINUTE_MS);
    for (const name of ['a', 'b']) {
      await notifier.resolve([name]);
      await notifier.pass(MINUTE_MS);
    }
    expect(messages.slice(1)).toEqual([
      'update: a firing, b firing',
      'update: a resolved, b firing',
      'update: b resolved',
    ]);
  });
});

describe('the end of an alert', () => {
  it('is sent even if another alert has come back from a silence without a page', async () => {
    const { notifier, messages, acknowledge } = await startEscalation(['a', 'b', 'c']);
    await acknowledge('without names');
    await notifier.silence({ alertname: 'a' }, 2 * MINUTE_MS);
    await notifier.resolve(['c']);
    await notifier.pass(5 * MINUTE_MS);
    await notifier.resolve(['b']);
    await notifier.pass(MINUTE_MS);
    expect(messages.at(-1)).toBe('update: a firing, b resolved');
  });
});

describe('a page', () => {
  it('lists changed alerts first, then other firing alerts, acknowledged ones, and resolved ones', async () => {
    const { notifier, messages, acknowledge } = await startEscalation(['a', 'b']);
    await acknowledge('without names');
    await notifier.fire(['c']);
    await notifier.pass(MINUTE_MS);
    await notifier.resolve(['a']);
    await notifier.fire(['d']);
    await notifier.pass(MINUTE_MS);
    expect(messages.at(-1)).toBe('page: d firing, c firing, b firing, a resolved');
  });

  it('names the changed alerts even if max_alerts cuts them off', async () => {
    const { notifier, messages } = await startEscalation(['a'], 'receiver: pager');
    await notifier.fire(['b']);
    await notifier.pass(MINUTE_MS);
    expect(messages).toEqual(['page: b firing']);
    const explain = async (alertname: string) =>
      JSON.stringify(await notifier.request('POST', '/api/tocsin/v1/explain', { labels: { alertname } }));
    expect(await explain('a')).toMatch('lists only 1 of 2 alerts');
    expect(await explain('b')).not.toMatch('lists only');
  });
});
