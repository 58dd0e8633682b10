import type { CalendarLink } from '@tocsin/api/receivers';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { bearer, Installation, tokens } from './installation';

const ACCESS = `${tokens('reader', 'root')}roles: [{ token: reader, role: viewer }, { token: root, role: admin }]`;

const onCallFile = (...people: readonly string[]) => `
people:
${people.map((name) => `  ${name}: { contacts: [{ webhook: 'http://127.0.0.1:1/' }] }`).join('\n')}
schedules:
  db: { location: UTC, rotations: [{ people: [${people.join()}], start: 2026-01-05 09:00 }] }
`;

const started = new Started();
afterEach(() => started.stopAll());

async function start() {
  const tocsin = await started.add(Installation.start(ACCESS, { onCall: onCallFile('alice', 'bob'), hasUsers: true }));
  const getLink = async () =>
    (await tocsin.call('GET', '/api/tocsin/v1/calendar-link?person=bob', bearer('reader'))).json<CalendarLink>().path;
  return { tocsin, getLink, link: await getLink() };
}

describe('the link to a calendar', () => {
  it('reads that calendar without a login, and nothing else', async () => {
    const { tocsin, link } = await start();
    const { text } = await tocsin.call('GET', link);
    expect(new Set(text.match(/SUMMARY:.*/g))).toEqual(new Set(['SUMMARY:bob is on call for db']));
    const edited = [
      link.replace('bob', 'alice'),
      link.replace('person=bob&', ''),
      link.replace('person=', 'schedule='),
      `${link}&schedule=db`,
      link.slice(0, -1),
      link.replace(/&signature.*/, ''),
    ];
    for (const path of edited) expect((await tocsin.call('GET', path)).status, path).toBe(403);
    expect((await tocsin.call('GET', link.replace('/a/', '/api/tocsin/v1/'))).status).toBe(401);
  });

  it('ends when the links are revoked', async () => {
    const { tocsin, link, getLink } = await start();
    await tocsin.call('POST', '/api/tocsin/v1/links/revoke', bearer('root'));
    expect((await tocsin.call('GET', link)).status).toBe(403);
    expect((await tocsin.call('GET', await getLink())).status).toBe(200);
  });

  it('names no one else after its person has been removed', async () => {
    const { tocsin, link } = await start();
    tocsin.directory.write('oncall.yml', onCallFile('alice', 'carol'));
    await tocsin.reload(ACCESS);
    const { status, text } = await tocsin.call('GET', link);
    expect([status, text]).toEqual([404, expect.not.stringContaining('alice')]);
  });
});
