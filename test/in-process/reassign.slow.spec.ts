import type { AuditEntries } from '@tocsin/api/access';
import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { PagingRun } from './support/paging-run';

const started = new Started();
afterEach(() => started.stopAll());

/** Starts a run in which Alice was paged for `DiskFull` a minute ago. */
async function start(): Promise<PagingRun> {
  const run = await PagingRun.start(started, (url) => [{ webhook: `${url}/alice` }]);
  await run.notifier.fire(['DiskFull']);
  await run.passMinutes(1);
  return run;
}

/** Starts a run in which Alice has just got a page with links. */
async function startWithLink() {
  const run = await PagingRun.start(started, () => [{ ntfy: 'alice' }]);
  await run.notifier.fire(['DiskFull']);
  const [link = '', silenceLink = ''] = new Set(
    JSON.stringify(run.arrivals).match(/http:\/\/tocsin\.test\/a\/[\w-]+/g),
  );
  return { run, link, silenceLink };
}

const listPages = ({ log }: PagingRun): string[] => log.filter((line) => !line.endsWith('update'));

describe('reassigning', () => {
  it('pages someone who is in no step, once, and leaves the steps as they are', async () => {
    const run = await start();
    const request = { by: 'alice', to: 'dave', note: 'needs the storage team' };
    expect(await run.post('reassignment', request)).toEqual({ to: 'dave' });
    await run.passMinutes(0.5);
    expect(await run.post('reassignment', request)).toEqual({ to: 'dave' });
    await run.passMinutes(20);
    expect(run.log).toEqual(['0s alice', '60s dave', '600s bob', '1200s carol']);
    expect(run.listFields('dave', 'why')).toEqual(['Alice reassigned this to you: needs the storage team.']);
    const { entries } = (await run.notifier.request('GET', '/api/tocsin/v1/audit')) as AuditEntries;
    expect(entries).toMatchObject([
      { action: 'reassign', summary: 'as alice, reassigned 1 alert of {alertname="DiskFull"} to dave' },
    ]);
  });

  it('picks the next person who has not been paged, but the same one for a repeated request', async () => {
    const run = await start();
    expect(await run.post('reassignment', { by: 'alice' })).toEqual({ to: 'bob' });
    expect(await run.post('reassignment', { by: 'alice' })).toEqual({ to: 'bob' });
    await run.passMinutes(2);
    await run.post('acknowledgement', { by: 'alice' });
    expect(await run.post('reassignment', { by: 'alice' })).toEqual({ to: 'carol' });
    await run.passMinutes(1);
    await expect(run.post('reassignment', { by: 'carol' })).rejects.toThrow(/400 no one is left to page/);
    expect(listPages(run)).toEqual(['0s alice', '60s bob', '180s carol']);
  });

  it('pages once for two requests about different alerts of a group', async () => {
    const run = await start();
    await run.notifier.fire(['DiskFull'], { instance: 'db2' });
    await run.passMinutes(5);
    for (const labels of [{}, { instance: 'db2' }]) {
      const alerts = [fingerprint({ alertname: 'DiskFull', ...labels })];
      await run.post('reassignment', { by: 'alice', to: 'dave', alerts });
      await run.passMinutes(0.2);
    }
    expect(listPages(run)).toEqual(['0s alice', '300s alice', '360s dave']);
  });

  it('ends the acknowledgement, and starts the steps again after five minutes, even after a restart', async () => {
    const run = await start();
    await run.post('acknowledgement', { by: 'alice' });
    await run.passMinutes(1);
    await run.post('reassignment', { by: 'alice', to: 'dave' });
    const { groups } = (await run.notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
    expect(groups[0]).not.toHaveProperty('acknowledgements');
    await run.notifier.halt();
    await run.notifier.start();
    await run.passMinutes(16);
    expect(listPages(run)).toEqual(['0s alice', '120s dave', '420s alice', '1020s bob']);
  });

  it('rejects what would page no one, and keeps the acknowledgement', async () => {
    const run = await start();
    await run.post('acknowledgement', { by: 'alice' });
    await run.notifier.fire(['Slow'], { team: 'chat' });
    const reassign = (to: string, name?: string) => run.post('reassignment', { by: 'alice', to }, name);
    await expect(reassign('dav')).rejects.toThrow('400 unknown person "dav", did you mean "dave"?');
    await expect(reassign('db')).rejects.toThrow(/400 unknown person "db"/);
    await expect(reassign('dave', 'Slow')).rejects.toThrow(/400 receiver "chat" has no escalation policy; add one/);
    await expect(reassign('dave', 'Other')).rejects.toThrow(/404/);
    await expect(run.post('reassignment', { to: 'dave' })).rejects.toThrow(/400 by: expected who/);
    await run.notifier.silence({ alertname: 'DiskFull' });
    await expect(reassign('dave')).rejects.toThrow(/400 the alerts are silenced/);
    expect(listPages(run)).toEqual(['0s alice']);
  });

  it('works from the confirmation screen, only to the next person, unless someone else has acknowledged', async () => {
    const { run, link } = await startWithLink();
    const screen = await run.open(link);
    expect(screen).toContain('<button>Reassign to next person</button>');
    expect(screen).not.toMatch(/bob|carol|dave/);
    expect(await run.open(`${link}?do=reassign`, { to: 'dave' })).toMatch(/^200 .*<h1>Reassigned to bob<\/h1>/);
    await run.post('acknowledgement', { by: 'bob' });
    expect(await run.open(link)).not.toContain('Reassign');
    expect(await run.open(`${link}?do=reassign`, {})).toContain('<h1>Already acknowledged by bob</h1>');
    expect(listPages(run).filter((line) => !line.endsWith('ntfy'))).toEqual(['0s bob']);
  });
});

describe('a link that is used again and again', () => {
  const countEntries = async ({ notifier }: PagingRun, wanted: string) => {
    const { entries } = (await notifier.request('GET', '/api/tocsin/v1/audit')) as AuditEntries;
    return entries.filter(({ action }) => action === wanted).length;
  };

  it('unacknowledges and reassigns five times an hour, and can always acknowledge', async () => {
    const { run, link } = await startWithLink();
    for (let round = 0; round < 8; round++) {
      expect(await run.open(link, {})).toMatch(/^200 .*acknowledged by alice/i);
      await run.open(`${link}?do=unacknowledge`, {});
      await run.passMinutes(0.1);
    }
    expect([await countEntries(run, 'acknowledge'), await countEntries(run, 'unacknowledge')]).toEqual([6, 5]);
    expect(await run.open(`${link}?do=reassign`, {})).toMatch(/^400 .*used 5 times within an hour/);
  });

  it('keeps its count while the alerts of a storm resolve one by one', async () => {
    const run = await PagingRun.start(started, () => [{ ntfy: 'alice' }]);
    const instances = Array.from({ length: 9 }, (_, at) => `db${at}`);
    for (const instance of instances) await run.notifier.fire(['DiskFull'], { instance });
    await run.passMinutes(6);
    const [link = ''] = /http:\/\/tocsin\.test\/a\/[\w-]+/.exec(JSON.stringify(run.arrivals.at(-1))) ?? [];
    for (const instance of instances.slice(1)) {
      await run.open(link, {});
      await run.open(`${link}?do=unacknowledge`, {});
      await run.notifier.resolve(['DiskFull'], { instance });
      await run.passMinutes(0.1);
    }
    expect(await countEntries(run, 'unacknowledge')).toBe(5);
  });

  it('silences five times an hour', async () => {
    const { run, silenceLink } = await startWithLink();
    for (let round = 0; round < 7; round++) {
      await run.open(silenceLink, {});
      await run.passMinutes(1.1);
    }
    expect(await countEntries(run, 'silence.create')).toBe(5);
  });
});
