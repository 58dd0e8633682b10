import type { AuditEntries } from '@tocsin/api/access';
import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { FailedNotifications } from '@tocsin/api/receivers';
import type { SavedSilence, Silence } from '@tocsin/api/silences';
import { AppError } from '@tocsin/common/errors/app-error';
import { STORAGE_FULL } from '@tocsin/common/errors/disk.errors';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Started } from '../../support/started';
import { waitFor } from '../../support/wait-for';
import { aSilence, bearer, call, type Headers, Installation, tokens } from './installation';

const API = '/api/tocsin/v1';
const DAY_MS = 86_400_000;

const ACCESS = `
proxy: { from: [127.0.0.1], user_header: X-User }
${tokens('root', 'ci')}roles:
  - { token: root, role: admin }
  - { token: ci, role: responder }
  - { user: '*@example.com', role: responder, only: ['team="web"'] }
silences: { max_duration: 7d, comment_pattern: 'OPS-\\d+' }
`;

const config = `
global: { smtp_smarthost: '127.0.0.1:1', smtp_from: tocsin@example.com }
route: { receiver: team, group_by: [alertname], group_wait: 1ms }
receivers: [{ name: team, webhook_configs: [{ url: 'http://127.0.0.1:1/', delivery: { retry_for: 1ms } }] }]
`;
const onCall = 'people: { alice: { contacts: [{ email: "Alice <Alice@example.com>" }] } }';

const alice = { 'x-user': 'alice@example.com' };
const root = bearer('root');

const started = new Started();
afterEach(() => started.stopAll());

async function start() {
  const setup = { config, onCall, allowsCors: () => true, adminApi: { async *readEvaluatorState() {} } };
  const tocsin = await started.add(Installation.start(ACCESS, setup));
  const get = async <Value>(path: string) => (await tocsin.call('GET', path, root)).json<Value>();
  const post = (headers: Headers, body: object) => tocsin.call('POST', '/api/v2/silences', headers, body);
  const silence = async (headers: Headers, body: object) => (await post(headers, body)).json<SavedSilence>().silenceID;
  const listAudit = async (query = '') => (await get<AuditEntries>(`${API}/audit${query}`)).entries;
  /** Fires one alert of the team `web` and one of `db`, in one group. */
  const fire = async () => {
    const alerts = ['web', 'db'].map((team) => ({ labels: { alertname: 'Down', team } }));
    await tocsin.call('POST', '/api/v2/alerts', root, alerts);
    const [group] = (await get<FiringGroups>(`${API}/groups`)).groups;
    return { path: `${API}/groups/${group?.id}/acknowledgement`, alerts: group?.alerts };
  };
  return { tocsin, setup, get, post, silence, listAudit, fire };
}

describe('an override', () => {
  it("can't change a schedule that doesn't name the person, except for one's own shifts", async () => {
    const routes = ['web', 'db'].map((team) => ({ receiver: team, matchers: [`team=${team}`] }));
    const receivers = [{ name: 'team' }, { name: 'web' }, { name: 'db' }];
    const setup = {
      config: JSON.stringify({
        global: { smtp_smarthost: '127.0.0.1:1', smtp_from: 'tocsin@example.com' },
        route: { receiver: 'team', routes },
        receivers,
      }),
      onCall: `
people:
  alice: { contacts: [{ email: alice@example.com }], handoff_message: false }
  bob: { contacts: [{ email: bob@example.com }], handoff_message: false }
  carol: { contacts: [{ email: carol@example.com }], handoff_message: false }
schedules: { web: { rotations: [{ people: [bob] }], overrides: [{ person: alice, start: 2020-01-01 09:00, end: 2020-01-02 09:00 }] }, db: { rotations: [{ people: [bob] }] } }
escalation_policies: { web: { steps: [{ notify: [schedule: web] }] }, db: { steps: [{ notify: [schedule: db] }] } }
`,
    };
    const tocsin = await started.add(Installation.start(ACCESS, setup));
    const add = (headers: Headers, override: object) =>
      tocsin.call('POST', `${API}/overrides`, headers, { until: '1h', by: 'someone', ...override });
    const rejected = await add(alice, { person: 'alice', insteadOf: 'bob' });
    expect(rejected.status).toBe(403);
    expect(rejected.text.trim()).toBe(
      `You may only give away your own shifts, and change the schedules that name you. Schedule "db" doesn't name you.`,
    );
    const { id } = (await add(root, { person: 'carol', schedule: 'db', until: '90m' })).json<{ id: string }>();
    // This would replace Bob in `db` as soon as Carol's override is expired.
    expect((await add(alice, { person: 'alice', insteadOf: 'bob' })).status).toBe(403);
    expect((await add(alice, { person: 'alice', schedule: 'web' })).status).toBe(200);
    expect((await tocsin.call('DELETE', `${API}/overrides/${id}`, alice)).status).toBe(403);
    await add(root, { person: 'alice', schedule: 'db', until: '2h' });
    // Carol's override is now hidden by Alice's.
    expect((await tocsin.call('DELETE', `${API}/overrides/${id}`, alice)).status).toBe(403);
    // This replaces only Alice now, but would keep Bob on call even if `db` edits its rotation.
    expect((await add(alice, { person: 'bob', schedule: 'db', until: '300d' })).status).toBe(403);
    expect((await add(alice, { person: 'bob', schedule: 'db' })).status).toBe(200);
    const rest = await add(alice, { person: 'carol', insteadOf: 'alice', schedule: 'db', until: '300d' });
    expect(rest.status).toBe(200);
    const given = await add(root, { person: 'alice', schedule: 'db' });
    tocsin.clock.move(60_000);
    expect((await tocsin.call('DELETE', `${API}/overrides/${given.json<{ id: string }>().id}`, alice)).status).toBe(
      200,
    );
  });
});

describe('a silence', () => {
  it('gets the name of a person, and keeps the author that a program sends', async () => {
    const { get, silence } = await start();
    const authors = [];
    for (const headers of [alice, { 'x-user': 'bob@example.com' }, bearer('ci')]) {
      const { createdBy, login } = await get<Silence>(
        `/api/v2/silence/${await silence(headers, aSilence({ team: 'web' }))}`,
      );
      authors.push(`${createdBy} by ${login}`);
    }
    expect(authors).toEqual(['alice by alice@example.com', 'bob@example.com by bob@example.com', 'script by ci']);
  });

  it("of another team can't be created, replaced, or expired, and limits spare only admins", async () => {
    const { tocsin, post, silence, listAudit } = await start();
    const id = await silence(root, aSilence({ team: 'db' }, { comment: 'no ticket' }));
    const replies = [
      await post(alice, aSilence({ team: 'db' })),
      await post(alice, aSilence({ team: 'web' }, { id })),
      await tocsin.call('DELETE', `/api/v2/silence/${id}`, alice),
      await post(bearer('ci'), aSilence({ team: 'db' }, { comment: 'no ticket' })),
    ];
    expect(replies.map((reply) => `${reply.status} ${reply.json<string>()}`)).toEqual([
      '400 You may silence only team="web": add this matcher.',
      '400 You may change only silences with team="web".',
      '403 You may change only silences with team="web".',
      '400 The comment must contain a match of OPS-\\d+.',
    ]);
    expect(await listAudit()).toHaveLength(1);
  });

  it('that repeats is subject to `only` and the limits in each occurrence', async () => {
    const { tocsin, get, post, silence } = await start();
    const nowMs = tocsin.clock.nowMs();
    const monthly = (team: string, startedDaysAgo: number, changes: object = {}) => {
      const startsAt = new Date(nowMs - startedDaysAgo * DAY_MS).toISOString();
      const endsAt = new Date(nowMs + DAY_MS).toISOString();
      return aSilence({ team }, { startsAt, endsAt, annotations: { tocsin_repeat: '0 2 1 * *' }, ...changes });
    };
    const listPending = async () =>
      (await get<Silence[]>('/api/v2/silences')).filter(({ status }) => status.state === 'pending');
    await silence(root, monthly('db', 1));
    const [foreign] = await listPending();
    await silence(alice, monthly('web', 1));
    const before = await listPending();
    const own = before.find(({ id }) => id !== foreign?.id);

    const replies = [
      await post(alice, monthly('db', 1)),
      await post(alice, monthly('web', 1, { id: foreign?.id })),
      await tocsin.call('DELETE', `/api/v2/silence/${foreign?.id}`, alice),
      await post(alice, monthly('web', 10)),
      await post(alice, monthly('web', 10, { id: own?.id, annotations: {} })),
    ];

    expect(replies.map((reply) => `${reply.status} ${reply.json<string>()}`)).toEqual([
      '400 You may silence only team="web": add this matcher.',
      '400 You may change only silences with team="web".',
      '403 You may change only silences with team="web".',
      '400 A silence may last at most 1w: choose an earlier end.',
      '400 A silence may last at most 1w: choose an earlier end.',
    ]);
    expect(own).toMatchObject({ createdBy: 'alice', login: 'alice@example.com' });
    expect(await listPending()).toEqual(before);
  });
});

describe('an origin that --web.cors.origin allows', () => {
  it('may use a token, but not the login that a browser has at the proxy', async () => {
    const { post } = await start();
    const other = { origin: 'http://karma.test', 'sec-fetch-site': 'same-site' };
    expect((await post({ ...other, ...bearer('ci') }, aSilence({ team: 'web' }))).status).toBe(200);
    expect((await post({ ...other, ...alice }, aSilence({ team: 'web' }))).status).toBe(403);
  });
});

describe('an acknowledgement', () => {
  it("covers only the alerts of the person's team, under the person's name", async () => {
    const { tocsin, get, fire } = await start();
    const { path, alerts } = await fire();
    const listAcknowledged = async () =>
      (await get<FiringGroups>(`${API}/groups`)).groups[0]?.acknowledgements?.map(
        ({ by, alerts }) => `${by}: ${alerts}`,
      );

    await tocsin.call('POST', path, alice, { by: 'bob', alerts });
    expect(await listAcknowledged()).toEqual(['alice: 1']);
    await tocsin.call('POST', path, bearer('ci'), { by: 'bob', alerts });
    await tocsin.call('DELETE', path, alice);
    expect(await listAcknowledged()).toEqual(['bob (user ci): 1']);
    const { status, text } = await tocsin.call('DELETE', path, alice);
    expect([status, text]).toEqual([403, 'You may act only on alerts with team="web".\n']);
  });
});

describe('a failed notification', () => {
  it("can't be dismissed while only another team's alerts are firing in its group", async () => {
    const { tocsin, get } = await start();
    const labels = { alertname: 'Down', team: 'db' };
    await tocsin.call('POST', '/api/v2/alerts', root, [{ labels }]);
    const { id } = await waitFor(
      'a failed notification',
      async () => (await get<FailedNotifications>(`${API}/failed-notifications`)).failedNotifications[0],
    );
    const dismiss = () => tocsin.call('DELETE', `${API}/failed-notifications/${id}`, alice);
    expect(await dismiss()).toMatchObject({ status: 403, text: 'You may act only on alerts with team="web".\n' });

    await tocsin.call('POST', '/api/v2/alerts', root, [
      { labels, endsAt: new Date(tocsin.clock.nowMs()).toISOString() },
    ]);
    expect(await dismiss()).toMatchObject({ status: 200 });
  });
});

describe('the audit log', () => {
  it('has one entry and one log line for each change, newest first, even after a restart', async () => {
    const { tocsin, setup, get, silence, listAudit, fire } = await start();
    const { path, alerts } = await fire();
    const findFailed = () =>
      waitFor(
        'a failed notification',
        async () => (await get<FailedNotifications>(`${API}/failed-notifications`)).failedNotifications[0],
      );
    await tocsin.call(
      'POST',
      `${API}/failed-notifications/${encodeURIComponent((await findFailed()).id)}/retry`,
      alice,
    );
    await tocsin.call('DELETE', `${API}/failed-notifications/${encodeURIComponent((await findFailed()).id)}`, root);
    await tocsin.call('POST', path, alice, { alerts });
    await tocsin.call('DELETE', path, alice);
    const id = await silence(alice, aSilence({ team: 'web' }, { comment: 'OPS-1\nforged line' }));
    const newId = await silence(bearer('ci'), aSilence({ team: 'db' }, { id }));
    // The second request changes nothing.
    for (const _ of [1, 2]) await tocsin.call('DELETE', `/api/v2/silence/${newId}`, bearer('ci'));
    for (const route of [`${API}/receivers/team/test`, `${API}/links/revoke`, '/-/snapshot', '/-/reload']) {
      await tocsin.call('POST', route, root);
    }
    await call('PUT', `${tocsin.pushUrl}/metrics/job/a`, { headers: root });
    await call('PUT', `${tocsin.pushUrl}/api/v1/admin/wipe`, { headers: root });
    await tocsin.halt();
    await tocsin.open(ACCESS, setup);

    const entries = (await listAudit()).toReversed();
    expect(entries.map(({ login, via, action }) => `${login} ${via} ${action}`)).toEqual([
      'alice@example.com proxy retry',
      'root token dismiss',
      ...['acknowledge', 'unacknowledge', 'silence.create'].map((one) => `alice@example.com proxy ${one}`),
      ...['silence.update', 'silence.expire'].map((one) => `ci token ${one}`),
      ...['test', 'links.revoke', 'backup', 'reload', 'wipe'].map((one) => `root token ${one}`),
    ]);
    expect(tocsin.lines.filter((line) => line.startsWith('Audit '))).toHaveLength(entries.length);
    expect(entries[4]).toMatchObject({
      id,
      summary: expect.stringMatching(/^silenced until \S+, with the comment "OPS-1\\nforged line": {team="web"}$/),
    });
    expect(entries[5]?.summary).toMatch(/^as script, replaced the silence /);
    expect(entries.find(({ action }) => action === 'reload')).not.toHaveProperty('id');
  });

  it('has the changes that took effect although the disk was full', async () => {
    const { tocsin, post, silence, listAudit, fire } = await start();
    const { path, alerts } = await fire();
    const id = await silence(root, aSilence({ team: 'shop' }));
    const disk = vi.spyOn(DiskStore.prototype, 'committed').mockRejectedValue(new AppError(STORAGE_FULL, 'full'));
    const replies = [
      await tocsin.call('POST', path, alice, { alerts }),
      await tocsin.call('DELETE', path, alice),
      await post(alice, aSilence({ team: 'web' })),
      await tocsin.call('DELETE', `/api/v2/silence/${id}`, root),
    ];
    disk.mockRestore();

    expect(replies.filter(({ status }) => status < 500)).toEqual([]);
    const entries = (await listAudit()).toReversed();
    const unsaved = entries.filter(({ summary }) => summary.endsWith('(in effect, but not yet on disk)'));
    const actions = unsaved.map(({ action }) => action);
    expect(actions).toEqual(['acknowledge', 'unacknowledge', 'silence.create', 'silence.expire']);
  });

  it('filters by login and time, and forgets entries after its retention', async () => {
    const { tocsin, get, listAudit } = await start();
    await tocsin.call('POST', '/-/reload', root);
    tocsin.clock.move(399 * DAY_MS);
    const from = new Date(tocsin.clock.nowMs()).toISOString();
    await tocsin.call('POST', '/-/reload', root);
    const count = async (query: string) => (await listAudit(query)).length;
    expect(await Promise.all(['?login=&from=', '?login=root', '?login=ci', `?from=${from}`].map(count))).toEqual([
      2, 2, 0, 1,
    ]);
    expect(await get<AuditEntries>(`${API}/audit?limit=1`)).toMatchObject({ entries: [{}], hasMore: true });
    tocsin.clock.move(2 * DAY_MS);
    expect(await count('')).toBe(1);
  });
});
