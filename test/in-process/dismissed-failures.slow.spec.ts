import type { FailedNotifications } from '@tocsin/api/receivers';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { PagingRun } from './support/paging-run';

const FAILED_PATH = '/api/tocsin/v1/failed-notifications';

const started = new Started();
afterEach(() => started.stopAll());

type Action = (run: PagingRun) => Promise<void>;

const fireAgain: Action = ({ notifier }) => notifier.fire(['DiskFull'], { instance: 'db1' });

const dismiss: Action = async ({ notifier }) => {
  const { failedNotifications } = (await notifier.request('GET', FAILED_PATH)) as FailedNotifications;
  await notifier.request('DELETE', `${FAILED_PATH}/${failedNotifications[0]?.id}`);
};

describe('a failed update that may have told the last person of a policy that an alert resolved', () => {
  it.each<[string, Action[], string[]]>([
    ['leads to a page if the alert fires again', [fireAgain], ['2100s alice']],
    ['leads to that page even if it was dismissed', [dismiss, fireAgain], ['2100s alice']],
    ['leads to that page even if it is dismissed afterwards', [fireAgain, dismiss], ['2100s alice']],
    ['leads to no page if it is only dismissed', [dismiss], []],
  ])('%s', async (_, actions, pages) => {
    const run = await PagingRun.start(started, (url) => [{ webhook: `${url}/alice` }]);
    for (const instance of ['db1', 'db2']) await run.notifier.fire(['DiskFull'], { instance });
    await run.passMinutes(26);
    await run.notifier.resolve(['DiskFull'], { instance: 'db1' });
    run.statusByContact.set('carol', 400);
    await run.passMinutes(5);
    run.statusByContact.clear();
    run.arrivals.length = 0;

    for (const act of actions) await act(run);
    await run.passMinutes(5);
    expect(run.log.filter((line) => !line.endsWith('update'))).toEqual(pages);
  });
});
