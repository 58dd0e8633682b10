import type { AuditEntries } from '@tocsin/api/access';
import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { Overrides } from '@tocsin/api/overrides';
import type { FailedNotifications } from '@tocsin/api/receivers';
import type { Silence } from '@tocsin/api/silences';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { evaluatorRoutes, notifierRoutes } from '../../support/routes';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { ClockedNotifier } from '../support/clocked-notifier';
import { aSilence, call, Installation } from './installation';

const API = '/api/tocsin/v1';
const MINUTE_MS = 60_000;

/** The test sets things up without a login. Mallory and Trudy belong to the team `web`. */
const ACCESS = `
proxy: { from: [127.0.0.1], user_header: X-User }
anonymous: [admin]
roles:
  - { user: mallory, role: responder, only: ['team="web"'] }
  - { user: trudy, role: responder, only: ['team="web"'] }
`;

const config = (url: string) => `
global: { ntfy_api_url: '${url}' }
route:
  receiver: db
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1m
  routes:
    - { receiver: web, matchers: [team=web, alertname=Own] }
    - { receiver: broken, matchers: [alertname=Undelivered], group_interval: 1h }
receivers:
  - { name: db }
  - { name: web }
  - { name: broken, webhook_configs: [{ url: '${url}/broken' }] }
`;

/** Trudy is the last resort of `db`, but the test ends before that step would page her. */
const ON_CALL = `
people:
${['dora', 'erin', 'mallory', 'trudy'].map((name) => `  ${name}: { contacts: [{ ntfy: ${name} }], handoff_message: false }`).join('\n')}
schedules:
  db: { rotations: [{ people: [dora] }] }
  web: { rotations: [{ people: [mallory] }] }
escalation_policies:
  db: { steps: [{ notify: [schedule: db] }, { after: 1h, notify: [person: trudy] }] }
  web: { steps: [{ notify: [schedule: web] }] }
`;

const started = new Started();
afterEach(() => started.stopAll());

/**
 * Starts a notifier on which the team `db` has one of everything. The group `Mixed` has alerts of both teams, and
 * `Later` has only one of `web` so far.
 */
async function start() {
  const received: { to: string; body: string }[] = [];
  const peer = await started.add(
    HttpPeer.start(({ target, body }, response) => {
      const to = target.slice(1) || (JSON.parse(body) as { topic: string }).topic;
      received.push({ to, body });
      response.writeHead(to === 'broken' ? 400 : 200).end('{}');
    }),
  );
  const directory = await started.add(new TempDirectory());
  const files = {
    accessFile: directory.write('access.yml', ACCESS),
    onCallFile: directory.write('oncall.yml', ON_CALL),
  };
  const notifier = await started.add(
    new ClockedNotifier(new FakeClock(Date.now()), { ...files, externalUrl: 'http://tocsin.test' }),
  );
  await notifier.start(config(peer.origin()));
  const get = async <Value>(path: string) => (await notifier.request('GET', path)) as Value;

  const silenceId = await notifier.silence({ team: 'db', alertname: 'Silenced' });
  await notifier.request('POST', `${API}/overrides`, { person: 'erin', schedule: 'db', until: '1h', by: 'dora' });
  await notifier.fire(['Open', 'Taken', 'Mixed', 'Undelivered'], { team: 'db' });
  await notifier.fire(['Own', 'Mixed', 'Later'], { team: 'web' });
  await notifier.pass(MINUTE_MS);
  const listGroups = async () => (await get<FiringGroups>(`${API}/groups`)).groups;
  const groups = await listGroups();
  const acknowledged = groups.find(({ labels }) => labels['alertname'] === 'Taken');
  await notifier.request('POST', `${API}/groups/${acknowledged?.id}/acknowledgement`, { by: 'erin' });
  const [failed] = (await get<FailedNotifications>(`${API}/failed-notifications`)).failedNotifications;
  const [override] = (await get<Overrides>(`${API}/overrides`)).overrides;

  /** Returns everything that belongs to the team `db`. */
  const readOtherTeam = async () => ({
    groups: (await get<FiringGroups>(`${API}/groups?filter=team=db&filter=alertname!=Later`)).groups,
    silences: (await get<Silence[]>('/api/v2/silences')).filter(
      ({ matchers }) => !matchers.some(({ name, value }) => name === 'team' && value === 'web'),
    ),
    overrides: (await get<Overrides>(`${API}/overrides`)).overrides.filter(({ schedule }) => schedule !== 'web'),
    failed: await get<FailedNotifications>(`${API}/failed-notifications`),
    attempts: received.filter(({ to }) => to === 'broken').length,
    pages: received.filter(({ body }) => /Open|Taken/.test(/"title":"[^"]*/.exec(body)?.[0] ?? '')).length,
  });
  const ids = { silence: silenceId, failed: encodeURIComponent(failed?.id ?? ''), override: override?.id ?? '' };
  return { notifier, received, groups, ids, get, readOtherTeam };
}

type Scene = Awaited<ReturnType<typeof start>>;
type Attempt = readonly [path: string, body?: object];

/** Returns what Mallory sends to each route that her role admits, in this order. */
function listAttempts({ groups, ids, received }: Scene): Readonly<Record<string, () => readonly Attempt[]>> {
  const forEachGroup = (what: string, bodies: readonly object[]) =>
    groups.flatMap(({ id, alerts }) =>
      bodies.map((body): Attempt => [`${API}/groups/${id}/${what}`, { alerts, ...body }]),
    );
  const useOwnLinks = () => {
    const own = received.filter(({ to }) => to === 'mallory' || to === 'trudy');
    const links = new Set(own.flatMap(({ body }) => body.match(/\/a\/[\w-]+/g) ?? []));
    return [...links].flatMap((link) =>
      ['reassign', 'unacknowledge', 'act'].map((what): Attempt => [`${link}?do=${what}`]),
    );
  };
  const overrides = [
    { schedule: 'db' },
    { insteadOf: 'erin' },
    { insteadOf: 'dora' },
    { person: 'trudy', schedule: 'web' },
  ];
  return {
    [`POST ${API}/groups/:id/acknowledgement`]: () => forEachGroup('acknowledgement', [{}, { alerts: null }]),
    [`DELETE ${API}/groups/:id/acknowledgement`]: () => forEachGroup('acknowledgement', [{}, { alerts: null }]),
    [`POST ${API}/groups/:id/reassignment`]: () =>
      forEachGroup('reassignment', [{ to: null }, { to: 'mallory' }, { to: 'trudy' }]),
    [`POST ${API}/overrides`]: () =>
      overrides.map((override) => [`${API}/overrides`, { person: 'mallory', until: '2h', ...override }]),
    [`DELETE ${API}/overrides/:id`]: () => [[`${API}/overrides/${ids.override}`]],
    [`POST ${API}/failed-notifications/retry`]: () => [[`${API}/failed-notifications/retry?receiver=broken`]],
    [`POST ${API}/failed-notifications/:id/retry`]: () => [[`${API}/failed-notifications/${ids.failed}/retry`]],
    [`DELETE ${API}/failed-notifications/:id`]: () => [[`${API}/failed-notifications/${ids.failed}`]],
    'POST /api/v2/silences': () => [
      ['/api/v2/silences', aSilence({ team: 'db' })],
      ['/api/v2/silences', aSilence({ alertname: 'Mixed' })],
      ['/api/v2/silences', aSilence({ team: 'web' }, { id: ids.silence })],
    ],
    'DELETE /api/v2/silence/:silenceID': () => [[`/api/v2/silence/${ids.silence}`]],
    'POST /a/:token': useOwnLinks,
  };
}

/** Routes that admit a responder, but don't act on anything that a responder could name. */
const WITHOUT_TARGET = /^POST \/(?:logout|a\/slack|a\/telegram)$|^\w+ \/api\/v1\//;

describe('a responder who is limited to one team', () => {
  it("affects no other team's alert, silence, schedule, or page through any route", async () => {
    const scene = await start();
    const { notifier, received, get, readOtherTeam } = scene;
    const send = async (method: string, [path, body]: Attempt) => {
      const reply = await call(method, notifier.url + path, { headers: { 'x-user': 'mallory' }, body });
      await get('/api/v2/status');
      await notifier.pass(10);
      return reply;
    };
    const before = await readOtherTeam();
    const attemptsByRoute = listAttempts(scene);

    // A new route fails here until it has attempts, unless it rejects the role.
    for (const { method, path, flags } of notifierRoutes()) {
      const route = `${method} ${path.replace(/\/$/, '')}`;
      if (['GET', 'HEAD'].includes(method) || flags.isReadOnly || route in attemptsByRoute) continue;
      const { text } = await send(method, [path.replace(/:\w+/g, 'x')]);
      if (!WITHOUT_TARGET.test(route)) expect(text, route).toContain('You are mallory, with the role responder');
    }

    const succeeded = new Set<string>();
    for (const [route, list] of Object.entries(attemptsByRoute)) {
      if (route === 'POST /a/:token') {
        // If Mallory has become an assignee of this group, the update about the new alert has links for it.
        await notifier.fire(['Later'], { team: 'db' });
        await notifier.pass(2 * MINUTE_MS);
      }
      for (const attempt of list()) {
        const { status, text } = await send(route.split(' ')[0] ?? '', attempt);
        expect(text, route).not.toMatch(/page not found/);
        if (status === 200) succeeded.add(route.replace(API, ''));
      }
      expect(await readOtherTeam(), route).toEqual(before);
    }

    const [later] = (await get<FiringGroups>(`${API}/groups?filter=team=db&filter=alertname=Later&silenced=false`))
      .groups;
    expect(later).toMatchObject({ alerts: [expect.any(String)] });
    expect(later).not.toHaveProperty('acknowledgements');
    await notifier.fire(['Next'], { team: 'db' });
    await notifier.pass(MINUTE_MS);
    expect(received.filter(({ body }) => body.includes('Next')).map(({ to }) => to)).toEqual(['erin']);
    // Mallory's request to retry all notifications of `broken` has retried none.
    const { entries } = await get<AuditEntries>(`${API}/audit?login=mallory`);
    expect(entries.map(({ action }) => action)).not.toContain('retry');
    // The other team has something to lose, and Mallory can act on her own team's behalf.
    expect(before).toMatchObject({ groups: { length: 4 }, silences: [{}], overrides: [{}], attempts: 1, pages: 3 });
    expect([...succeeded]).toEqual(
      expect.arrayContaining(['POST /groups/:id/reassignment', 'POST /overrides', 'POST /a/:token']),
    );
  });

  it('is rejected by every route of the evaluator that changes something', async () => {
    const tocsin = await started.add(Installation.start(ACCESS, { adminApi: { async *readEvaluatorState() {} } }));
    const changing = evaluatorRoutes().filter(
      ({ method, path, flags }) =>
        !['GET', 'HEAD', 'OPTIONS'].includes(method) && !flags.isReadOnly && !/^\/-\/(?:healthy|ready)$/.test(path),
    );
    for (const { method, path } of changing) {
      for (const sent of method === 'ALL' ? ['POST', 'PUT', 'DELETE'] : [method]) {
        const url = tocsin.evaluatorUrl + path.replace(/:\w+|\*/g, 'x');
        const { text } = await call(sent, url, { headers: { 'x-user': 'mallory' } });
        expect(text, `${sent} ${path}`).toContain('You are mallory, with the role responder');
      }
    }
    expect(changing.map(({ path }) => path)).toContain('/-/reload');
  });
});
