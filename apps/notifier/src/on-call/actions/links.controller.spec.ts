import { Log, nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { Clock } from '@tocsin/common/time/clock';
import { HttpServer } from '@tocsin/http/server/http-server';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ServerUrls } from '../../addresses/server-urls';
import { type AlertGraph, DatasourceClient } from '../../evaluator-api/datasource.client';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import type { AcknowledgedAlerts } from '../acknowledgements/acknowledgements.service';
import { hashReceiverName, signLink } from './action-links';
import { ButtonPressesService } from './button-presses.service';
import { ConfirmationScreensService } from './confirmation-screens.service';
import { LinkStatesService } from './link-states.service';
import { LinkedActionsService } from './linked-actions.service';
import { LinkedReassignmentService } from './linked-reassignment.service';
import { LinksController } from './links.controller';
import { PhoneKeysService } from './phone-keys.service';
import { createLinkServices } from './testing/link-services';

const NOW_MS = Date.UTC(2026, 0, 5, 3);
const GROUP = '0123456789abcdef01234567';
const GRAPH: AlertGraph = {
  points: [
    [NOW_MS - 3_600_000, 0.4],
    [NOW_MS - 30_000, 0.03],
    [NOW_MS, 0.021],
  ],
  thresholds: [0.03],
  format: String,
  startMs: NOW_MS - 3_600_000,
  endMs: NOW_MS,
  stepMs: 30_000,
};
const evil = { origin: 'http://ntfy.example', 'sec-fetch-site': 'cross-site' };

let clock: FakeClock;
let server: HttpServer;
let url = '';
let firing: StoredAlert[] = [];
/** Those that fire after an end of which the receiver was notified. */
let again: StoredAlert[] = [];
let acknowledgedBy: string | null = null;
/** Who presses at the same instant. */
let fasterBy: string | null = null;
/** `GROUP: ALERTS` for each group in which they were acknowledged. */
const acknowledged: string[] = [];
const silenced: unknown[] = [];
let silencedUntilMs = -Infinity;
let receivers: string[] = [];
let redis: 'available' | 'failing' | 'hanging' | 'outage mode' = 'available';

function alert(instance: string): StoredAlert {
  const labels = { alertname: 'DiskFull', instance };
  return {
    fingerprint: instance,
    labels,
    annotations: { summary: '<b>3%</b> left', runbook_url: 'https://runbooks.test/disk?a=1&b="2"' },
    startsAtMs: NOW_MS - 420_000,
    endsAtMs: NOW_MS + 1,
  } as unknown as StoredAlert;
}
const audited: string[] = [];

beforeEach(async () => {
  firing = [alert('db1')];
  again = [];
  acknowledgedBy = null;
  fasterBy = null;
  acknowledged.length = 0;
  silenced.length = 0;
  audited.length = 0;
  silencedUntilMs = -Infinity;
  receivers = ['alice', 'bob'];
  redis = 'available';
  clock = new FakeClock(NOW_MS);
  const { links, actions } = createLinkServices({
    audit: { record: async ({ login, via }, { action }) => void audited.push(`${login} ${via} ${action}`) },
    key: { current: () => 'key' },
    linkedAlerts: { find: () => new Set(['db1']) },
    alerts: { values: () => firing.values(), get: () => undefined },
    ends: { haveResolved: async () => redis === 'available', isWithoutRedis: () => redis !== 'available' },
    groups: {
      findLastDecidedAtMs: async () => NOW_MS,
      group: (id) => (id === GROUP ? ({ members: firing } as never) : null),
      listNotifiedAlerts: async (_, receiver) => new Set(receiver === 'bob' ? ['db1'] : []),
      firingAgain: async () => {
        if (redis === 'available' || redis === 'outage mode') return again;
        if (redis === 'failing') throw new Error('no connection');
        setImmediate(() => void clock.advance(14_000));
        return new Promise(() => undefined);
      },
    },
    acknowledgements: {
      acknowledge: async (id, { by }, { alerts, replaces } = {}) => {
        expect(replaces).toBe(false);
        acknowledged.push(`${id}: ${[...(alerts ?? [])].join(', ')}`);
        acknowledgedBy = fasterBy ?? by;
        const acknowledgement = { by: acknowledgedBy, atMs: NOW_MS, note: '', untilMs: NOW_MS + 7_200_000 };
        return { ...(acknowledgement as AcknowledgedAlerts), change: { action: 'acknowledge', summary: '' } };
      },
      unacknowledge: async (_, __, { of } = {}) => {
        if (acknowledgedBy === of) acknowledgedBy = null;
        return 'not acknowledged';
      },
    },
    acknowledgedAt: () => ({
      findForAlert: () =>
        acknowledgedBy === null ? null : { by: acknowledgedBy, atMs: NOW_MS - 720_000, note: '', untilMs: null },
    }),
    silences: {
      setAll: async (drafts) => {
        silenced.push(...drafts);
        silencedUntilMs = drafts[0]?.endsAtMs ?? -Infinity;
        return { kind: 'stored', ids: ['1'] };
      },
    },
    suppression: { areSuppressed: () => silenced.length > 0, silencedUntilMs: () => silencedUntilMs },
    listGroupsForAlert: () => [{ id: GROUP }, { id: 'other' }],
    receivers: () => receivers,
    clock: new FakeClock(NOW_MS),
  });
  const presses = { handle: async () => ({ kind: 'not configured' }) as const };
  class LinksModule {}
  const module = {
    module: LinksModule,
    controllers: [LinksController],
    providers: [
      ConfirmationScreensService,
      PhoneKeysService,
      { provide: LinkStatesService, useValue: links },
      { provide: LinkedActionsService, useValue: actions },
      { provide: LinkedReassignmentService, useValue: { isOffered: () => false } },
      { provide: ButtonPressesService, useValue: presses },
      { provide: ServerUrls, useValue: { external: 'http://tocsin.test' } },
      { provide: Log, useValue: nullLog },
      { provide: Clock, useValue: clock },
      { provide: DatasourceClient, useValue: { loadAlertGraph: async () => GRAPH } },
    ],
  };
  server = await HttpServer.create({ module, log: nullLog });
  url = `http://127.0.0.1:${(await server.listen({ host: '127.0.0.1', port: 0 })).port}`;
});
afterEach(() => server.close());

const linkOf = (action: 'acknowledge' | 'silence', { key = 'key', endsAtMs = NOW_MS + 60_000 } = {}): string =>
  signLink(
    { action, groupId: GROUP, receiver: hashReceiverName('bob'), endsAtMs, alerts: { id: '', startedByMs: NOW_MS } },
    key,
  );

async function call(method: string, token: string): Promise<string> {
  const response = await fetch(`${url}/a/${token}`, { method, headers: evil });
  const html = await response.text();
  const heading = /<h1>(.*?)<\/h1>/.exec(html)?.[1] ?? '';
  const button = /<button>(.*?)<\/button>/.exec(html)?.[1];
  return [response.status, heading, ...(button === undefined ? [] : [`[${button}]`])].join(' ').trim();
}

describe('a link of a notification', () => {
  it('shows a button, and changes nothing when it is opened', async () => {
    expect(await call('GET', linkOf('acknowledge'))).toBe('200 1 firing alert [Acknowledge]');
    expect(await call('HEAD', linkOf('acknowledge'))).toBe('200');
    expect(await call('GET', linkOf('silence'))).toBe('200 1 firing alert [Silence for 1 h]');
    expect([acknowledgedBy, silenced]).toEqual([null, []]);
  });

  it('acknowledges once for the person who got it, also from the page of another origin', async () => {
    expect(await call('POST', linkOf('acknowledge'))).toBe('200 Acknowledged by bob [Unacknowledge]');
    expect(await call('POST', linkOf('acknowledge'))).toBe('200 Already acknowledged by bob [Unacknowledge]');
    expect(acknowledgedBy).toBe('bob');
  });

  it('makes one audit entry for each group that a press changes', async () => {
    for (const action of ['acknowledge', 'acknowledge', 'silence'] as const) await call('POST', linkOf(action));
    expect(audited).toEqual(['bob link acknowledge', 'bob link acknowledge', 'bob link silence.create']);
  });

  it('says when the acknowledgement ends', async () => {
    const response = await fetch(`${url}/a/${linkOf('acknowledge')}`, { method: 'POST' });
    expect(await response.text()).toContain('If the alerts still fire in 2h, Tocsin pages again.');
  });

  it('leads on to the alert and its runbook, and has its graph with a gap where values are missing', async () => {
    const html = await (await fetch(`${url}/a/${linkOf('acknowledge')}`, { method: 'POST' })).text();
    expect(html).toContain('<a href="http://tocsin.test/#/alerts?alert=db1">Open alert</a>');
    expect(html).toContain('<a href="https://runbooks.test/disk?a=1&amp;b=%222%22">Runbook</a>');
    expect(html).toContain('d="M46 8h0M312 117h0L314 120h0"');
    expect(html).toContain('Last value <b>0.021</b>. Threshold 0.03 (dashed line).');
  });

  it('removes the acknowledgement of its recipient, but not that of someone else', async () => {
    const withdraw = `${linkOf('acknowledge')}?do=unacknowledge`;
    acknowledgedBy = 'bob';
    expect(await call('GET', withdraw)).toBe('200 Already acknowledged by bob [Unacknowledge]');
    expect(await call('POST', `${linkOf('silence')}?do=unacknowledge`)).toBe('200 1 firing alert [Silence for 1 h]');
    expect(await call('POST', withdraw)).toBe('200 No longer acknowledged [Acknowledge]');
    acknowledgedBy = 'alice';
    expect(await call('POST', withdraw)).toBe('200 Already acknowledged by alice');
  });

  it('is for the alerts of its notification only', async () => {
    firing = [alert('db1'), alert('db2')];
    expect(await call('GET', linkOf('acknowledge'))).toBe('200 1 firing alert [Acknowledge]');
    await call('POST', linkOf('silence'));
    expect(JSON.stringify(silenced)).not.toContain('db2');
    firing = [alert('db2')];
    expect(await call('POST', linkOf('acknowledge'))).toBe('200 The alerts no longer fire');
    expect(acknowledgedBy).toBeNull();
  });

  it('acknowledges these alerts in all their groups, so that the people of the others are not notified either', async () => {
    firing = [alert('db1'), alert('db2')];
    await call('POST', linkOf('acknowledge'));
    expect(acknowledged).toEqual(['other: db1', `${GROUP}: db1`]);
  });

  it('does not replace the acknowledgement of someone else', async () => {
    acknowledgedBy = 'alice';
    expect(await call('POST', linkOf('acknowledge'))).toBe('200 Already acknowledged by alice');
    expect(acknowledgedBy).toBe('alice');
  });

  it('says who was faster', async () => {
    fasterBy = 'alice';
    expect(await call('POST', linkOf('acknowledge'))).toBe('200 Already acknowledged by alice');
  });

  it('silences once for an hour', async () => {
    expect(await call('POST', linkOf('silence'))).toBe('200 Silenced for 1 h');
    expect(await call('POST', linkOf('silence'))).toBe('200 Already silenced');
    expect(silenced).toEqual([expect.objectContaining({ createdBy: 'bob', endsAtMs: NOW_MS + 3_600_000 })]);
  });

  it('silences for another hour if the silence ends earlier', async () => {
    silencedUntilMs = NOW_MS + 60_000;
    expect(await call('POST', linkOf('silence'))).toBe('200 Silenced for 1 h');
  });

  it('does nothing if its receiver has been removed', async () => {
    receivers = ['alice'];
    for (const action of ['acknowledge', 'silence'] as const) {
      expect(await call('GET', linkOf(action))).toBe('400 Not possible');
      expect(await call('POST', linkOf(action))).toBe('400 Not possible');
    }
    expect([acknowledgedBy, silenced]).toEqual([null, []]);
  });

  it('does not promise messages about alerts that are silenced', async () => {
    const press = async () => (await fetch(`${url}/a/${linkOf('acknowledge')}`, { method: 'POST' })).text();
    expect(await press()).toContain('Everyone who was notified gets an update.');
    acknowledgedBy = null;
    await call('POST', linkOf('silence'));
    expect(await press()).toContain('so no one gets an update for now.');
  });

  it('does not promise that no one else is paged during a Redis outage', async () => {
    redis = 'outage mode';
    for (const action of ['acknowledge', 'silence'] as const) {
      const html = await (await fetch(`${url}/a/${linkOf(action)}`, { method: 'POST' })).text();
      expect(html).toContain('other notifiers may still page people');
      expect(html).not.toContain('No one else');
    }
  });

  it.each(['failing', 'hanging'] as const)('speaks, and offers the keys again, if Redis is %s', async (state) => {
    redis = state;
    const body = new URLSearchParams({ Digits: '1' });
    const response = await fetch(`${url}/a/${linkOf('acknowledge')}?do=key`, { method: 'POST', body });
    expect(response.status).toBe(200);
    expect(await response.text()).toMatch(/<Gather .*no data at the moment\. The problem may go on.*Press 1/);
  });

  it('says that the alerts no longer fire', async () => {
    firing = [];
    expect(await call('POST', linkOf('acknowledge'))).toBe('200 The alerts no longer fire');
  });

  it.each(['GET', 'POST'])(
    'fails if its alerts fire again, so that ntfy keeps the notification, %s',
    async (method) => {
      firing = [];
      again = [alert('db1')];
      expect(await call(method, linkOf('acknowledge'))).toBe('409 Nothing changed: this notification is out of date');
      expect(acknowledgedBy).toBeNull();
    },
  );

  it('shows nothing about alerts that fire again', async () => {
    firing = [];
    again = [alert('db1')];
    const html = await (await fetch(`${url}/a/${linkOf('acknowledge')}`)).text();
    expect(html).not.toMatch(/DiskFull|aria-label="Graph"|Last value/);
  });

  it.each(['GET', 'POST'])('does nothing if it is forged or expired, %s', async (method) => {
    expect(await call(method, linkOf('acknowledge', { key: 'other' }))).toBe('404 This link is not valid');
    expect(await call(method, linkOf('acknowledge', { endsAtMs: NOW_MS }))).toBe('410 This link has expired');
    expect(acknowledgedBy).toBeNull();
  });

  it('shows texts of alerts without their markup', async () => {
    const html = await (await fetch(`${url}/a/${linkOf('acknowledge')}`)).text();
    expect(html).toContain('&lt;b&gt;3%&lt;/b&gt; left');
  });
});
