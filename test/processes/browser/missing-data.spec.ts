import type { Explanation } from '@tocsin/api/explanation';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startOwnRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { startEvaluator, startNotifier, startStandalone, type Tocsin } from '../../support/tocsin';
import { openPage, startBrowser } from './browser';
import { checkLayout } from './page-checks';

const config = 'route: { receiver: none, group_by: [alertname] }\nreceivers: [{ name: none }]\n';
const rules = `groups:
  - name: g
    interval: 1s
    rules:
      - { alert: DiskFull, expr: disk_used_ratio > 0.9 }
      - { alert: BackupSmall, expr: backup_files < 10 }
      - { alert: BackupEmpty, expr: backup_files < 1 }
`;
const DAY_S = 86_400;

const started = new Started();
let browser: Browser;
let tocsin: Tocsin;

beforeAll(async () => {
  [browser, tocsin] = await Promise.all([startBrowser(), started.add(startStandalone({ config, rules }))]);
  // A group of a Pushgateway would have such a time. Tocsin's own groups get that of their push.
  const series = [
    'up{job="node",instance="db1:9100"} 0',
    `push_time_seconds{job="backup"} ${Date.now() / 1_000 - 3.5 * DAY_S}`,
    'backup_files{job="backup"} 3',
  ];
  tocsin.writeRules(`${rules}${series.map(recorded).join('')}`);
  await fetch(`${tocsin.evaluatorUrl}/-/reload`, { method: 'POST' });
});
afterAll(async () => {
  await browser.close();
  await started.stopAll();
});

/** A rule that records a sample such as `a{b="c"} 1`. */
function recorded(sample: string): string {
  const [, name, labels = '', value] = /^(\w+)(\{.*\}) (.*)$/.exec(sample)!;
  return `      - { record: ${name}, expr: vector(${value}), labels: ${labels.replaceAll('=', ': ')} }\n`;
}

async function post(path: string, body: unknown): Promise<Response> {
  const headers = { 'content-type': 'application/json' };
  return fetch(`${tocsin.url}/api/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
}

const row = (page: Page, name: string) => page.locator('[data-row]').filter({ hasText: name });

describe('missing data', () => {
  it('is what explain says of a rule that has nothing to read', async () => {
    const firing = async (alertname: string) => {
      const response = await post('tocsin/v1/explain', { labels: { alertname } });
      return ((await response.json()) as Explanation).firing.sentence;
    };
    await expect
      .poll(() => firing('DiskFull'), { timeout: 20_000 })
      .toBe(
        'Not firing, but its rule has no data: there is no series disk_used_ratio, perhaps because target db1:9100 is down.',
      );
    const body = 'disk_used_ratio{disk="a"} 0.2\ndisk_used_ratio{disk="b"} 0.71\n';
    await fetch(`${tocsin.evaluatorUrl}/metrics/job/disks`, { method: 'POST', body });
    expect(await firing('DiskFull')).toMatch(/; the values are now 0.2 to 0.71, threshold 0.9.$/);
  });

  it('is named in the list, the alert and the history, and its end is not called resolved', async () => {
    const { page, errors } = await openPage(browser, `${tocsin.url}/#/alerts`);
    const send = (noData: string, endsAt?: Date) => {
      const annotations = { summary: 'The replica is 12 minutes behind', tocsin_no_data: noData };
      const startsAt = new Date(Date.now() - 3_900_000);
      return post('v2/alerts', [
        { labels: { alertname: 'ReplicaLag', instance: 'db1' }, annotations, startsAt, endsAt },
      ]);
    };
    await send('target db1:9104 is down (connection refused)');
    await row(page, 'ReplicaLag').getByText('no data', { exact: true }).click();
    const panel = page.getByRole('complementary', { name: 'Alert' });
    await panel.getByText(/^No data: target db1:9104 is down/).waitFor();
    expect(await panel.innerText()).not.toContain('tocsin_no_data');
    await checkLayout(page, 'no data');

    await send('no data for one hour: nobody knows whether this goes on', new Date());
    await panel.getByText('No data for one hour: the problem may still be there.', { exact: true }).waitFor();
    await panel.getByRole('button', { name: 'All events' }).click();
    await panel.getByRole('img', { name: /^Alert: .*no data/ }).waitFor();
    expect(await panel.innerText()).not.toContain('Resolved');
    await page.goto(`${tocsin.url}/#/history`);
    const entry = page.getByRole('listitem').filter({ hasText: 'ReplicaLag' });
    expect(await entry.innerText()).toMatch(/No data for one hour: the problem may still be there/);
    expect(errors).toEqual([]);
    await page.context().close();
  });

  it('includes a pushed group whose last push is older than usual', async () => {
    const { page, errors } = await openPage(browser, `${tocsin.url}/#/alerts`);
    await row(page, 'BackupSmall').getByText('last pushed 3 days ago').click();
    await page.getByRole('heading', { name: 'Notifications' }).click();
    await page.getByText(/^Its data is old, last pushed 3 days ago. Firing since /).waitFor();
    for (const path of ['query?expr=backup_files', 'targets']) {
      await page.goto(`${tocsin.url}/#/${path}`);
      await page.getByRole('complementary', { name: 'Alert' }).waitFor({ state: 'detached' });
      await page.getByText('last pushed 3 days ago').waitFor();
    }
    await page.goto(`${tocsin.url}/#/rules`);
    await page.getByRole('button', { name: /^BackupEmpty/ }).click();
    await page.getByRole('link', { name: 'Why is it not firing?' }).click();
    await page.getByText(/^Its data is old, last pushed 3 days ago. Not firing/).waitFor();
    expect(errors).toEqual([]);
    await page.context().close();
  });
});

describe('the strips about the evaluator', () => {
  it('name jobs without data in one line, only those of a filter, and Redis once', async () => {
    const { page } = await openPage(browser, 'about:blank');
    const since = new Date().toISOString();
    const jobsWithoutData = ['node', '', 'mysql', 'redis'].map((job) => ({ job, since, keptAlerts: 3 }));
    const labels = { alertname: 'ReplicaLag', job: 'mysql', team: 'db' };
    const alerts = [{ fingerprint: '1', labels, annotations: { tocsin_no_data: 'down' }, startsAt: 0, groups: [] }];
    const changes = {
      alerts,
      evaluator: { jobsWithoutData, outageSince: since },
      redisUnavailableSince: Date.parse(since),
    };
    const hello = { resumed: false, now: since, alerts: 1, groups: 0, silences: 0 };
    const events = Object.entries({ hello, changes, ready: {} }).map(
      ([name, data]) => `id: 1\nevent: ${name}\ndata: ${JSON.stringify(data)}\n\n`,
    );
    // A stream that stays open.
    await page.addInitScript(`{
      const { fetch } = window;
      const start = (stream) => stream.enqueue(new TextEncoder().encode(${JSON.stringify(events.join(''))}));
      const events = async () => new Response(new ReadableStream({ start }), { headers: { 'content-type': 'text/event-stream' } });
      window.fetch = (url, init) => (String(url).includes('/v1/events') ? events() : fetch(url, init));
    }`);
    await page.goto(`${tocsin.url}/#/silences`);
    await page.getByRole('link', { name: '12 alerts' }).waitFor();
    expect((await page.getByRole('alert').allInnerTexts()).map((text) => text.replace(/\d\d:\d\d/, '07:25'))).toEqual([
      'No data from jobs node, mysql and 2 more since 07:25. 12 alerts keep firing, and new problems may go unnoticed. Check the targets.',
      'Redis unavailable since 07:25. In outage mode, notifications may be late or duplicated. New silences and acknowledgements apply only on the notifier that receives them. Rules are still evaluated. Check Redis.',
    ]);
    await checkLayout(page, 'jobs without data');
    await page.goto(`${tocsin.url}/#/alerts?filter=team%3Ddb`);
    await page.getByRole('button', { name: 'Keep as my filter' }).click();
    await page.getByText(/^No data from job mysql since .* 1 alert keeps firing/).waitFor();
    await page.goto(`${tocsin.url}/#/alerts?filter=${encodeURIComponent('team=web')}`);
    await page.getByRole('button', { name: 'Keep as my filter' }).click();
    await page.getByText('No data from').waitFor({ state: 'detached' });
    await page.context().close();
  });

  it('say that the last evaluator of a cluster has stopped, until one is back', async () => {
    const redis = await started.add(startOwnRedis());
    const evaluator = await started.add(startEvaluator({ redis, rules }));
    await evaluator.process.stop(30_000);
    const notifier = await started.add(startNotifier({ config, redis }));
    const { page } = await openPage(browser, `${notifier.url}/#/alerts`);
    const banner = page
      .getByRole('alert')
      .filter({ hasText: /^Evaluator unavailable since .*\. Alerts may be missing/ });
    await banner.waitFor({ timeout: 60_000 });
    expect(await page.getByRole('main').innerText()).not.toContain('No alerts are firing');
    await evaluator.restart();
    await banner.waitFor({ state: 'detached' });
    await page.context().close();
  }, 120_000);
});
