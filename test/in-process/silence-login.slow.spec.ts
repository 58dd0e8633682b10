import type { SavedSilence, Silence } from '@tocsin/api/silences';
import type { TimelinePage } from '@tocsin/api/timeline';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { hashSync } from 'bcryptjs';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const SILENCE = {
  matchers: [{ name: 'team', value: 'db', isRegex: false }],
  startsAt: new Date(NOON_MS).toISOString(),
  endsAt: new Date(NOON_MS + 3_600_000).toISOString(),
  createdBy: ' silence-operator',
  comment: 'work',
};

async function start() {
  const hash = hashSync('secret', 4);
  const directory = await started.add(new TempDirectory());
  const webConfigFile = directory.write('web.yml', `basic_auth_users: { ops: '${hash}', eve: '${hash}' }`);
  const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS), { webConfigFile }));
  await notifier.start('route: { receiver: a }\nreceivers: [{ name: a }]');
  const call = async <T>(user: string, method: string, path: string, body?: object): Promise<T> => {
    const headers = { authorization: `Basic ${btoa(`${user}:secret`)}`, 'content-type': 'application/json' };
    const response = await fetch(notifier.url + path, { method, headers, ...(body && { body: JSON.stringify(body) }) });
    return JSON.parse((await response.text()) || 'null') as T;
  };
  const get = (id: string) => call<Silence>('ops', 'GET', `/api/v2/silence/${id}`);
  const save = async (user: string, changes: object) => {
    const { silenceID } = await call<SavedSilence>(user, 'POST', '/api/v2/silences', { ...SILENCE, ...changes });
    return get(silenceID);
  };
  return { notifier, call, get, save };
}

describe('a silence behind a password', () => {
  it('keeps its author, and has the user as its login, even after it expires and the notifier restarts', async () => {
    const { notifier, call, get, save } = await start();
    const { id } = await save('ops', { login: 'root' });
    await call('eve', 'DELETE', `/api/v2/silence/${id}`);
    await notifier.halt();
    await notifier.start();
    expect(await get(id)).toMatchObject({ createdBy: SILENCE.createdBy, login: 'ops', changedBy: 'eve' });
    const { events } = await call<TimelinePage>('ops', 'GET', '/api/tocsin/v1/timeline?kind=silence');
    expect(events.at(-1)?.message).toContain('silence-operator (user ops): work');
  });

  it.each([
    ['the comment', { comment: 'more work' }, SILENCE.createdBy, 'ops'],
    ['the author', { createdBy: 'bob' }, 'bob', 'eve'],
    ['the matchers', { matchers: [{ name: 'job', value: '.+', isRegex: true }] }, SILENCE.createdBy, 'eve'],
  ])('has the login of whoever set its author after another user changes %s', async (_, changes, createdBy, login) => {
    const { save } = await start();
    const { id } = await save('ops', {});
    expect(await save('eve', { id, ...changes })).toMatchObject({ createdBy, login, changedBy: 'eve' });
  });
});
