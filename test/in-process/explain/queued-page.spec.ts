import type { Explanation } from '@tocsin/api/explanation';
import type { TimelinePage } from '@tocsin/api/timeline';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { PagingRun } from '../support/paging-run';

const started = new Started();
afterEach(() => started.stopAll());

const DEFAULT_IN_FLIGHT = 128;

describe('a page that waits for the default limit on concurrent requests', () => {
  it('is shown as waiting by explain, the timeline, and the list of escalations', async () => {
    const run = await PagingRun.start(started, (url) => [{ webhook: `${url}/push` }]);
    const { notifier } = run;
    run.heldResponses = [];
    await notifier.fire(Array.from({ length: DEFAULT_IN_FLIGHT }, (_, index) => `Hanging${index}`));
    await notifier.pass(100);
    await notifier.fire(['DiskFull']);

    const explain = async (alertname: string) =>
      (await notifier.request('POST', '/api/tocsin/v1/explain', { labels: { alertname } })) as Explanation;
    const { answers, groups } = await explain('DiskFull');
    expect(answers[0]?.sentence).toMatch(/^Not delivered: the limit on concurrent requests is reached/);
    expect(groups[0]?.pages?.map(({ name, state }) => `${name} ${state}`)).toEqual(['alice waiting', 'bob next']);
    expect((await explain('Hanging0')).answers[0]?.sentence).toMatch(/^Being sent/);
    const list = JSON.stringify(await notifier.request('GET', '/api/tocsin/v1/escalations'));
    expect(list).toContain("alice's page has been waiting since");
    const { events } = (await notifier.request('GET', '/api/tocsin/v1/timeline?kind=verdict')) as TimelinePage;
    const latest = events.find(({ message }) => message.includes('Next: bob'));
    expect(latest?.message).toMatch(/^alice's page has been waiting since/);

    await run.releaseResponses();
    await notifier.pass(100);
    expect((await explain('DiskFull')).groups[0]?.pages?.[0]).toMatchObject({ name: 'alice', state: 'paged' });
  });
});
