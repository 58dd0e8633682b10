import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const DB = { team: 'db' };

const started = new Started();
afterEach(() => started.stopAll());

const ROUTES = {
  original: '{ matchers: [team=db], receiver: db, group_by: [team] }',
  'another matcher': '{ matchers: [team=~"db|cache"], receiver: db, group_by: [team] }',
  'a finer group_by': '{ matchers: [team=db], receiver: db, group_by: [alertname] }',
  'a route for b': '{ matchers: [alertname=b], receiver: db }, { matchers: [team=db], receiver: db, group_by: [team] }',
  'another receiver for b': '{ matchers: [alertname=b] }, { matchers: [team=db], receiver: db, group_by: [team] }',
  'another receiver': '{ matchers: [team=db], receiver: rest }',
};
type RouteName = keyof typeof ROUTES;

const toConfig = (route: RouteName) => `
route: { receiver: rest, group_wait: 0s, group_interval: 1m, repeat_interval: 24h, routes: [${ROUTES[route]}] }
receivers: [{ name: rest }, { name: db }]
`;

const toOnCall = (url: string) => `
people:
  alice: { contacts: [{ ntfy: alice }] }
  bob: { contacts: [{ webhook: "${url}bob" }] }
escalation_policies:
  db: { steps: [{ notify: [person: alice] }, { after: 10m, notify: [person: bob] }] }
`;

/** What ntfy or a webhook gets. */
interface Message {
  readonly status?: string;
  readonly title?: string;
  readonly actions?: readonly { readonly url: string }[];
}

/** Starts a notifier whose policy pages Alice, and Bob after ten minutes. */
async function startEscalation(how: 'reload' | 'restart', first: RouteName = 'original') {
  const peer = await started.add(HttpPeer.start());
  const url = `${peer.origin()}/`;
  const directory = await started.add(new TempDirectory());
  directory.write('oncall.yml', toOnCall(url));
  const options = { onCallFile: directory.file('oncall.yml'), externalUrl: 'http://tocsin.test' };
  const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS), options));
  const configure = (route: RouteName) => `global: { ntfy_api_url: "${url}" }${toConfig(route)}`;
  /** Such as `0m alice firing`. */
  const messages: string[] = [];
  const links: string[] = [];
  const receivers = { areDown: false };
  peer.answer = ({ target, body }, response) => {
    response.writeHead(receivers.areDown ? 503 : 200).end('{}');
    if (receivers.areDown) return;
    const minute = Math.floor((notifier.clock.nowMs() - NOON_MS) / MINUTE_MS);
    const { status, title = '', actions = [] } = JSON.parse(body) as Message;
    const state = status ?? /RESOLVED|ACKNOWLEDGED/i.exec(title)?.[0].toLowerCase() ?? 'firing';
    messages.push(`${minute}m ${target === '/bob' ? 'bob' : 'alice'} ${state}`);
    links.push(...actions.map((action) => new URL(action.url).pathname));
  };
  await notifier.start(configure(first));
  const listGroups = async () => ((await notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups).groups;
  return {
    notifier,
    receivers,
    messages,
    links,
    listGroups,
    fire: async () => {
      await notifier.fire(['a', 'b'], DB, DAY_MS);
      await notifier.pass(2 * MINUTE_MS);
    },
    acknowledge: async (method: 'POST' | 'DELETE' = 'POST', until?: Date) => {
      for (const { id } of await listGroups()) {
        const body = method === 'POST' ? { by: 'alice', until } : undefined;
        await notifier.request(method, `/api/tocsin/v1/groups/${id}/acknowledgement`, body);
      }
      await notifier.pass(MINUTE_MS);
    },
    edit: async (route: RouteName) => {
      if (how === 'reload') expect(await notifier.reload(configure(route))).toMatchObject({ ok: true });
      else await notifier.halt().then(() => notifier.start(configure(route)));
      await notifier.pass(MINUTE_MS);
    },
  };
}

describe.each(['reload', 'restart'] as const)('an edited route that keeps its receiver, by %s', (how) => {
  describe.each<[RouteName, RouteName, number, number]>([
    ['original', 'another matcher', 1, 1],
    ['original', 'a finer group_by', 1, 2],
    ['a finer group_by', 'original', 2, 1],
  ])('from %s to %s', (from, to, groupsBefore, groupsAfter) => {
    const times = (count: number, message: string) => Array.from({ length: count }, () => message);

    it('keeps the acknowledgement, and sends the person nothing until the alerts resolve', async () => {
      const { notifier, messages, fire, acknowledge, edit, listGroups } = await startEscalation(how, from);
      await fire();
      await acknowledge();
      messages.length = 0;
      await edit(to);
      await notifier.pass(30 * MINUTE_MS);
      expect(messages).toEqual([]);
      for (const group of await listGroups()) expect(group.acknowledgements?.[0]).toMatchObject({ by: 'alice' });
      await notifier.resolve(['a', 'b'], DB);
      await notifier.pass(2 * MINUTE_MS);
      expect(messages).toEqual(times(groupsAfter, '35m alice resolved'));
    });

    it('continues the steps on time', async () => {
      const { notifier, messages, fire, edit } = await startEscalation(how, from);
      await fire();
      await edit(to);
      await notifier.pass(10 * MINUTE_MS);
      expect(messages).toEqual([...times(groupsBefore, '0m alice firing'), ...times(groupsAfter, '10m bob firing')]);
    });

    it('lets the link in an earlier page acknowledge the alerts', async () => {
      const { notifier, messages, links, fire, edit } = await startEscalation(how, from);
      await fire();
      // Each page has a link to acknowledge, and then one to silence.
      const paths = links.filter((path) => path.startsWith('/a/')).filter((_, at) => at % 2 === 0);
      expect(paths).toHaveLength(groupsBefore);
      await edit(to);
      for (const path of paths) expect((await fetch(`${notifier.url}${path}`, { method: 'POST' })).status).toBe(200);
      await notifier.pass(20 * MINUTE_MS);
      expect(messages.filter((message) => message.includes('bob'))).toEqual([]);
    });
  });

  it('sends a page again that had not been delivered', async () => {
    const { notifier, receivers, messages, edit } = await startEscalation(how);
    receivers.areDown = true;
    await notifier.fire(['a'], DB, DAY_MS);
    await notifier.pass(5_000);
    receivers.areDown = false;
    await edit('another matcher');
    expect(messages).toEqual(['0m alice firing']);
  });

  it('does not bring back an acknowledgement that has ended when the edit is undone', async () => {
    const { notifier, messages, fire, acknowledge, edit, listGroups } = await startEscalation(how);
    await fire();
    await acknowledge();
    await edit('another matcher');
    await acknowledge('DELETE');
    await edit('original');
    expect((await listGroups())[0]?.acknowledgements).toBeUndefined();
    await notifier.pass(10 * MINUTE_MS);
    expect(messages.at(-1)).toBe('14m bob firing');
  });
});

describe.each(['reload', 'restart'] as const)(
  'an alert that resolves while it is in another group after a %s',
  (how) => {
    describe.each<RouteName>(['a route for b', 'another receiver for b', 'a finer group_by'])('with %s', (route) => {
      it.each(['before', 'after'])('runs all steps if it fires again %s the edit is undone', async (when) => {
        const { notifier, messages, fire, edit } = await startEscalation(how);
        await fire();
        await notifier.pass(10 * MINUTE_MS);
        await edit(route);
        await notifier.resolve(['b'], DB);
        // The resolved alert is deleted during this time.
        await notifier.pass(60 * MINUTE_MS);
        messages.length = 0;
        if (when === 'after') await edit('original');
        await notifier.fire(['b'], DB, DAY_MS);
        if (when === 'before') await edit('original');
        await notifier.pass(12 * MINUTE_MS);
        expect([messages[0], messages.at(-1)].join()).toMatch(/^7\dm \w+ firing,8\dm bob firing$/);
        expect(messages.join()).toMatch(/7\dm alice firing/);
      });
    });
  },
);

describe('a route that comes back', () => {
  it('pages for an alert that has resolved and fired again, although its old group last saw it firing', async () => {
    const { notifier, messages, fire, edit } = await startEscalation('reload', 'a finer group_by');
    await fire();
    await edit('original');
    await notifier.resolve(['b'], DB);
    await notifier.pass(1.5 * MINUTE_MS);
    await notifier.fire(['b'], DB, DAY_MS);
    const sent = messages.length;
    await edit('a finer group_by');
    expect(messages.slice(sent)).toEqual(['4m alice firing']);
  });

  it.each([
    ['another matcher', '4m alice resolved'],
    ['another receiver', '1m alice acknowledged'],
  ] as const)('does not bring back the acknowledgement of an alert that has timed out with %s', async (route, last) => {
    const { notifier, messages, acknowledge, edit } = await startEscalation('reload');
    const labels = { alertname: 'a', ...DB };
    const send = () =>
      notifier.post([{ labels, startsAtMs: NOON_MS, endsAtMs: notifier.clock.nowMs() + 4 * MINUTE_MS }]);
    await send();
    await notifier.pass(MINUTE_MS);
    await acknowledge();
    await edit(route);
    await notifier.pass(50 * MINUTE_MS);
    await edit('original');
    await send();
    await notifier.pass(MINUTE_MS);
    expect(messages.slice(-2)).toEqual([last, '54m alice firing']);
  });

  it('does not bring back an acknowledgement that was removed before its alerts went to another receiver', async () => {
    const { messages, fire, acknowledge, edit } = await startEscalation('reload');
    await fire();
    await acknowledge();
    await edit('another matcher');
    await acknowledge('DELETE');
    await edit('another receiver');
    await edit('original');
    expect(messages.slice(-2)).toEqual(['4m alice firing', '6m alice firing']);
  });

  it.each([
    ['has expired', 2, '8m alice firing'],
    ['expires afterward', 10, '14m alice firing'],
  ])('does not bring back an unlimited acknowledgement if a shorter one %s', async (_, minutes, page) => {
    const { notifier, messages, fire, acknowledge, edit } = await startEscalation('reload');
    await fire();
    await acknowledge();
    await edit('another matcher');
    await acknowledge('POST', new Date(notifier.clock.nowMs() + minutes * MINUTE_MS));
    await notifier.pass(2 * MINUTE_MS);
    await edit('another receiver');
    messages.length = 0;
    await edit('original');
    await notifier.pass(7 * MINUTE_MS);
    expect(messages).toEqual([page]);
  });

  it('starts its steps from the beginning', async () => {
    const { notifier, messages, fire, edit } = await startEscalation('reload');
    await fire();
    await notifier.pass(10 * MINUTE_MS);
    await edit('another receiver');
    await edit('original');
    expect(messages).toEqual(['0m alice firing', '10m bob firing', '13m alice firing']);
  });
});
