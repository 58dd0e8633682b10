import { hash } from 'node:crypto';
import type { SavedSilence, Silence } from '@tocsin/api/silences';
import { tocsinWith } from '@tocsin/cli/testing/fake-server';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const ACCESS = `
tokens: [{ name: ci, sha256: ${hash('sha256', 'tocsin_ci')} }, { name: ops, sha256: ${hash('sha256', 'tocsin_ops')} }]
roles: [{ token: ci, role: responder }, { token: ops, role: admin }]
silences: { max_duration: 1d }
`;

const started = new Started();
const clock = new FakeClock(NOON_MS);
let directory: TempDirectory;
let notifier: ClockedNotifier;

beforeAll(async () => {
  directory = await started.add(new TempDirectory());
  notifier = await started.add(new ClockedNotifier(clock, { accessFile: directory.write('access.yml', ACCESS) }));
  await notifier.start('route: { receiver: a }\nreceivers: [{ name: a }]');
});
afterAll(() => started.stopAll());

const inHours = (hours: number) => new Date(NOON_MS + hours * 3_600_000).toISOString();
const toMatchers = (job: string) => [
  { name: 'job', value: job, isRegex: false },
  { name: 'env', value: 'prod', isRegex: false },
];

async function post(job: string, key: string, changes: object = {}, login = 'ci') {
  const silence = { matchers: toMatchers(job), startsAt: inHours(0), endsAt: inHours(1), createdBy: 'ci', comment: '' };
  const response = await fetch(`${notifier.url}/api/v2/silences`, {
    method: 'POST',
    headers: { authorization: `Bearer tocsin_${login}`, 'content-type': 'application/json', 'idempotency-key': key },
    body: JSON.stringify({ ...silence, ...changes }),
  });
  return { status: response.status, ...((await response.json()) as SavedSilence) };
}

async function get<Body>(path: string): Promise<Body> {
  const response = await fetch(notifier.url + path, { headers: { authorization: 'Bearer tocsin_ops' } });
  return (await response.json()) as Body;
}

const listLive = (job: string) => get<Silence[]>(`/api/v2/silences?expired=false&filter=job%3D${job}`);

const silence = (token: string, ...args: string[]) =>
  tocsinWith({ TOCSIN_TOKEN: token, TOCSIN_NOTIFIER_URL: notifier.url }, 'silence', ...args);

describe('POST /api/v2/silences with an Idempotency-Key', () => {
  it('creates one silence for requests at the same time, and after a restart', async () => {
    const responses = await Promise.all([post('once', 'a'), post('once', 'a'), post('once', '"a"')]);
    await notifier.halt();
    await notifier.start();
    responses.push(await post('once', 'a', { matchers: toMatchers('once').toReversed() }));
    // A notifier of any version must derive this ID.
    const silenceID = '8895390c-b4cf-4204-8e89-486fede1c32a';
    expect(responses).toEqual(Array(4).fill({ status: 200, silenceID }));
    expect(await listLive('once')).toHaveLength(1);
  });

  it.each([
    ['a later end', { endsAt: inHours(2) }],
    ['a later start', { startsAt: inHours(0.5) }],
    ['an end in the past', { startsAt: inHours(-2), endsAt: inHours(-1) }],
    ['an end beyond the limit', { endsAt: inHours(48) }],
  ])('changes nothing for a retry with %s, and warns', async (key, changes) => {
    const { silenceID } = await post('times', key);
    const readState = () => Promise.all([listLive('times'), get('/api/tocsin/v1/audit')]);
    const before = await readState();
    const warnings = [expect.stringContaining('nothing was changed')];
    expect(await post('times', key, changes)).toEqual({ status: 200, silenceID, warnings });
    expect(await readState()).toEqual(before);
  });

  it('does not bring back an expired silence, and warns', async () => {
    const { silenceID } = await post('ended', 'b');
    await silence('tocsin_ci', 'expire', silenceID);
    expect(await post('ended', 'b')).toMatchObject({ silenceID, warnings: [expect.stringContaining('expired at')] });
    expect(await listLive('ended')).toEqual([]);
  });

  it('rejects the same key with other matchers', async () => {
    const { silenceID } = await post('first', 'c');
    expect(await post('second', 'c')).toEqual({ status: 422, code: 422, message: expect.stringContaining(silenceID) });
  });

  it('checks a first request as usual, and does not use up its key', async () => {
    expect((await post('long', 'd', { endsAt: inHours(48) })).status).toBe(400);
    expect((await post('short', 'd')).status).toBe(200);
  });

  it('creates another silence for another user, and for each empty key', async () => {
    await Promise.all([post('many', 'e'), post('many', 'e', {}, 'ops'), post('many', ''), post('many', '')]);
    expect(await listLive('many')).toHaveLength(4);
  });

  it('ignores the key of an update', async () => {
    const { silenceID: id } = await post('edit', 'f');
    await post('edit', 'f', { id, endsAt: inHours(2) });
    expect(await listLive('edit')).toMatchObject([{ id, endsAt: inHours(2) }]);
  });

  it('starts a series only once', async () => {
    const recurring = { annotations: { tocsin_repeat: '0 2 * * *' } };
    await Promise.all([post('series', 'g', recurring), post('series', 'g', recurring)]);
    expect((await listLive('series')).map(({ status }) => status.state)).toEqual(['active', 'pending']);
  });
});

describe('tocsin silence expire --created-by', () => {
  it("expires only that author's matching silences, and succeeds if there are none", async () => {
    const own = [await post('api', ''), await post('api', '', { startsAt: inHours(0.5) })];
    await Promise.all([post('api', '', { createdBy: 'alice' }), post('db', '')]);
    const expire = () => silence('tocsin_ci', 'expire', '--created-by=ci', 'job=api');
    expect(await expire()).toEqual({ code: 0, out: own.map(({ silenceID }) => `${silenceID}\n`).join(''), err: '' });
    expect(await expire()).toEqual({ code: 0, out: '', err: 'No matching silences by ci.\n' });
    expect([await listLive('api'), await listLive('db')]).toMatchObject([[{ createdBy: 'alice' }], [{}]]);
  });

  it.each([[['job=api']], [['--created-by=']], [['--created-by=ci', '11111111-1111-4111-8111-111111111111']]])(
    'rejects %j',
    async (args) => {
      const err = expect.stringContaining('--created-by');
      expect(await silence('tocsin_ci', 'expire', ...args)).toMatchObject({ code: 1, err });
    },
  );
});

describe("a command's token", () => {
  it.each([
    ['ci', '403'],
    ['ops', '404'],
  ])(
    'of %s gets %s for the body of an unknown failed notification, which only admins may read',
    async (login, status) => {
      const environment = { TOCSIN_TOKEN: `tocsin_${login}`, TOCSIN_NOTIFIER_URL: notifier.url };
      expect((await tocsinWith(environment, 'failed-notifications', 'show', 'a-1')).err).toContain(`: ${status}`);
    },
  );

  it.each([
    ['the first line of a file', 'wrong', 'token-file', 'tocsin_ci\r\n  - { name: ci }\n'],
    ['an http_config', 'wrong', 'http.config.file', 'authorization: { credentials: tocsin_ci }'],
    ['TOCSIN_TOKEN if the http_config has none', 'tocsin_ci', 'http.config.file', 'follow_redirects: true'],
  ])('comes from %s', async (_, variable, flag, text) => {
    expect((await silence(variable, 'query', `--${flag}=${directory.write(flag, text)}`)).code).toBe(0);
  });

  it.each([
    ['', [], 'requires authentication (401); set TOCSIN_TOKEN'],
    ['hunter2', [], 'rejected the credentials (401); check the token in TOCSIN_TOKEN'],
    ['Bearer hunter2', [], 'TOCSIN_TOKEN: expected a token without spaces'],
    ['hunter2', ['--token-file=missing'], '--token-file missing: no such file'],
  ])('is named, but not shown, in the error for %j with %j', async (variable, flags, message) => {
    const { err } = await silence(variable, 'query', ...flags);
    expect(err).toContain(message);
    expect(err).not.toContain('hunter2');
  });
});
