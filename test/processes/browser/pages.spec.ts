import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { anAlert, toResolved, type PostableAlert } from '../../support/alerts';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';
import { openPage, startBrowser, type WatchedPage } from './browser';
import { accessibilityViolations, horizontalOverflow, saveScreenshot } from './page-checks';

const markup = `<img src=x onerror="window.hacked=1"><script>window.hacked=2</script>`;
const malicious: PostableAlert = {
  ...anAlert({ alertname: 'Malicious', severity: 'info', value: markup, 'a.b\n"c': '\\' }),
  annotations: { summary: markup, runbook_url: 'javascript:window.hacked=3', note: 'javascript:window.hacked=4' },
  generatorURL: 'javascript:window.hacked=5',
};
const alerts: readonly PostableAlert[] = [
  ...['1', '2', '3'].map((node) => anAlert({ alertname: 'DiskFull', severity: 'critical', team: 'storage', node })),
  ...['4', '5'].map((node) => anAlert({ alertname: 'HighLoad', severity: 'warning', team: 'web', node })),
  malicious,
];

let sink: WebhookSink;
/** Rejects every notification until a test changes that. */
let rejectingSink: WebhookSink;
let notifier: Tocsin;
let browser: Browser;
let opened: WatchedPage;
let page: Page;

beforeAll(async () => {
  sink = await WebhookSink.start();
  rejectingSink = await WebhookSink.start();
  await rejectingSink.behave({ kind: 'status', status: 400 });
  [notifier, browser] = await Promise.all([
    startNotifier({
      config: `
route:
  { receiver: team, group_by: [alertname], group_wait: 1s, group_interval: 2s, repeat_interval: 4h, routes: [
    { matchers: [alertname="Rejected"], receiver: rejecting, mute_time_intervals: [never] }] }
receivers:
  - { name: team, webhook_configs: [{ url: '${sink.url}' }] }
  - { name: rejecting, webhook_configs: [{ url: '${rejectingSink.url}' }] }
time_intervals: [{ name: never, time_intervals: [{ years: ['1999'] }] }]
`,
    }),
    startBrowser(),
  ]);
  await post('alerts', alerts);
});
afterAll(async () => {
  await browser.close();
  await notifier.stop();
  await sink.stop();
  await rejectingSink.stop();
});

beforeEach(async () => {
  opened = await openPage(browser, `${notifier.url}/#/alerts`);
  page = opened.page;
});
afterEach(async () => {
  expect(opened.errors).toEqual([]);
  await page.context().close();
});

async function get(path: string): Promise<object> {
  return (await (await fetch(`${notifier.url}/api/${path}`)).json()) as object;
}

async function post(path: 'alerts' | 'silences', body: unknown): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${notifier.url}/api/v2/${path}`, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
  });
  expect(response.status, await response.text()).toBe(200);
}

/** The number of active alerts that the page shows. */
const count = (): Promise<string | null> => page.locator('main [role=status] strong').textContent();
const row = (text: string) => page.locator('[data-row] button').filter({ hasText: text });
const button = (name: string | RegExp) => page.getByRole('button', { name });

describe('the alerts page', () => {
  it('loads at most 250 kB before it shows alerts', async () => {
    await expect.poll(count).toBe('6');
    const files = await page.evaluate<string[]>(
      `performance.getEntriesByType('resource').map(({ name }) => name).filter((name) => name.includes('/assets/'))`,
    );
    const sizes = await Promise.all(files.map(gzipBytes));
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    expect(bytes).toBeGreaterThan(50_000);
    expect(bytes).toBeLessThanOrEqual(250_000);
  });

  it('never shows the count in the menu without the list', async () => {
    await page.addInitScript(`
      window.seen = new Set();
      new MutationObserver(() => {
        if (!document.querySelector('nav [title="3 critical"]')) return;
        window.seen.add(document.querySelector('[data-row]') ? 'count and list' : 'only the count');
      }).observe(document, { childList: true, subtree: true });`);
    await page.reload();
    await row('DiskFull').first().waitFor();
    expect(await page.evaluate('[...window.seen]')).toEqual(['count and list']);
  });

  it('has no menu entries for the screens that need an evaluator', async () => {
    const links = page.getByRole('navigation').getByRole('link', { includeHidden: true });
    await links.first().waitFor();
    const paths = await Promise.all((await links.all()).map((link) => link.getAttribute('href')));
    expect(paths.join(' ')).toBe('#/alerts #/silences #/on-call #/history #/insights #/routing #/receivers #/status');
  });

  it('filters alerts and keeps the filter in the address', async () => {
    await page.getByLabel('Filter alerts').fill('severity="critical"');
    await page.keyboard.press('Enter');
    await expect.poll(count).toBe('3');
    expect(decodeURIComponent(page.url())).toContain('filter={severity="critical"}');
    await page.reload();
    await expect.poll(count).toBe('3');
    await button('web 2').waitFor({ state: 'detached' });
    await button('Remove severity="critical"').click();
    await button('web 2').click();
    await expect.poll(count).toBe('2');
  });

  it('filters by a regex that only RE2 can compile, typed or in a link', async () => {
    await page.getByLabel('Filter alerts').fill('node=~"(?i)(1|2)+"');
    await page.keyboard.press('Enter');
    await expect.poll(count).toBe('2');
    await page.reload();
    await expect.poll(count).toBe('2');
    expect(await page.getByText('RE2').count()).toBe(0);
  });

  it('shows new alerts automatically, except while live updates are paused', async () => {
    await expect.poll(count).toBe('6');
    await button('Live').click();
    const later = anAlert({ alertname: 'Later' }, { startsAtMs: Date.now() - 60_000 });
    await post('alerts', [later]);
    await page.getByText('Paused. 1 new alert not shown.').waitFor();
    expect(await count()).toBe('6');
    await button('Resume').click();
    await expect.poll(count).toBe('7');
    await post('alerts', toResolved([later]));
    await expect.poll(count).toBe('6');
  });

  it('can be used with the keyboard only', async () => {
    await expect.poll(count).toBe('6');
    await page.keyboard.press('/');
    await page.keyboard.type('team="storage"');
    await page.keyboard.press('Enter');
    await page.keyboard.press('Escape');
    await page.keyboard.press('Escape');
    await expect.poll(count).toBe('3');
    await page.keyboard.press('j');
    await page.keyboard.press('j');
    await waitFor('the first alert to have the focus', () =>
      page.evaluate(`document.activeElement.matches('[data-row="1"] *')`),
    );
    await page.keyboard.press('Enter');
    await page.getByRole('complementary', { name: 'Alert' }).waitFor();
    await page.keyboard.press('s');
    await page.getByRole('dialog').getByText('Silence 1 alert').waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.keyboard.press('g');
    await page.keyboard.press('s');
    await page.getByText('No active silences').waitFor();
    await page.keyboard.press('?');
    await page.getByRole('dialog', { name: 'Keyboard shortcuts' }).waitFor();
  });
});

describe('the alert panel', () => {
  const panel = () => page.getByRole('complementary', { name: 'Alert' });

  it('shows when the alert was firing before and who silenced it, and when it resolved', async () => {
    const recurring = anAlert({ alertname: 'Recurring' }, { startsAtMs: Date.now() - 60_000 });
    await post('alerts', [recurring]);
    const silence = { matchers: [{ name: 'alertname', value: 'Recurring', isRegex: false }], createdBy: 'omar' };
    const [startsAt, endsAt] = [0, 3_600_000].map((afterMs) => new Date(Date.now() + afterMs).toISOString());
    await post('silences', { ...silence, comment: 'known', startsAt, endsAt });
    const [{ id, startsAt: silencedAt }] = (await get('v2/silences?filter=alertname%3DRecurring')) as [
      { id: string; startsAt: string },
    ];
    // Not before the silence.
    await post('alerts', toResolved([recurring], Date.parse(silencedAt)));
    expect((await fetch(`${notifier.url}/api/v2/silence/${id}`, { method: 'DELETE' })).status).toBe(200);
    await post('alerts', [recurring]);
    await row('Recurring').click();
    await panel().getByRole('heading', { name: 'Previously firing (1)' }).click();
    await panel().getByText('silenced by omar: known').waitFor();
    await panel()
      .getByText(/^Firing since/)
      .first()
      .waitFor();
    await post('alerts', toResolved([recurring]));
    await panel()
      .getByText(/^Resolved at .*, was firing for 1m$/)
      .waitFor();
  });

  it('explains why a receiver was notified', async () => {
    await waitFor('the first notification', () =>
      sink.accepted.some(({ body }) => body.groupLabels['alertname'] === 'DiskFull'),
    );
    await row('node 1').last().click();
    await panel().getByRole('heading', { name: 'Notifications' }).click();
    await panel()
      .getByText(/^Notified at .*\. Nothing has changed; next repeat at .* \(repeat_interval .*\)\.$/)
      .waitFor();
    await panel().getByRole('heading', { name: 'Routing' }).click();
    await panel().getByText('Default route').waitFor();
    await panel()
      .getByRole('listitem')
      .filter({ hasText: /team.* notified/ })
      .first()
      .waitFor();
    await saveScreenshot(page, 'alert');
  });

  it('shows markup and javascript: URLs in labels and annotations as text', async () => {
    await row('Malicious').click();
    await panel().getByRole('heading', { name: 'Labels' }).click();
    await panel().getByRole('button').getByText(markup).waitFor();
    expect(await page.locator('a[href^="javascript" i], main img, main script').count()).toBe(0);
    expect(await panel().getByText('Open query').count()).toBe(0);
    expect(await page.evaluate('window.hacked')).toBeUndefined();
    // Even markup that gets into the page cannot run scripts, because of the content security policy.
    await page.evaluate(`document.body.insertAdjacentHTML('beforeend', ${JSON.stringify(markup)})`);
    const refused: string[] = [];
    await waitFor('the violation of the policy, and the missing picture', () => {
      refused.push(...opened.errors.splice(0));
      return [/Content Security Policy/, /404/].every((text) => refused.some((error) => text.test(error)));
    });
    expect(await page.evaluate('window.hacked')).toBeUndefined();
  });
});

/** From the panel of an alert. */
async function openForm(): Promise<void> {
  await page.getByRole('complementary').getByRole('button', { name: 'Silence', exact: true }).click();
  await page.getByRole('link', { name: 'More options' }).click();
}

describe('the silences page', () => {
  it('creates a silence from an alert, extends it and expires it', async () => {
    await row('node 5').last().click();
    await openForm();
    await page.getByText('Silences 1 firing alert').waitFor();
    await button('Create silence').click();
    await page.getByText('Not saved. Creator is required.').waitFor();
    await page.getByLabel('Creator').fill('jane');
    await page.getByLabel('Comment').fill('Known, see https://tickets.example.org/1');
    await saveScreenshot(page, 'silence-form');
    await button('Create silence').click();
    await page.getByRole('link', { name: 'Silencing 1 alert' }).last().click();
    await page.getByText('· 1 silenced').waitFor();
    expect(await count()).toBe('0');
    await page.getByText(/^silenced until /).waitFor();

    const [{ id }] = (await get('v2/silences?filter=node%3D5')) as [{ id: string }];
    await waitFor('a flush with the silenced alert', async () => id in (await get('tocsin/v1/silence-matches')));
    await page.goto(`${notifier.url}/#/silences/${id}`);
    await page.getByText(/expires in 1h 59m|expires in 2h/).waitFor();
    await button('Select several to extend or expire').click();
    await page.getByRole('checkbox').first().click();
    await button('Extend 1h').click();
    await page.getByText('1 silence updated.').waitFor();
    await page.getByText(/expires in 2h 59m|expires in 3h/).waitFor();
    await page.getByRole('checkbox').first().click();
    await button('Expire …').click();
    await button('Expire 1 silence').click();
    await page.getByText('No active silences').waitFor();
    await button('Show all').click();
    await page
      .getByText(/^last matched \d+s ago$/)
      .first()
      .waitFor();
    await page.goto(`${notifier.url}/#/alerts?filter=%40state%3Dactive`);
    await expect.poll(count).toBe('6');
  });

  it('fills the form with labels whose names or values need quotes', async () => {
    const labels = {
      alertname: 'Quoted',
      'k8s.pod': 'web-1',
      'disk "data"': 'is\n\\full',
      message: 'disk "data" is full',
    };
    const quoted = anAlert(labels);
    await post('alerts', [quoted]);
    await row('Quoted').click();
    await openForm();
    await page.getByText('Silences 1 firing alert').waitFor();
    const fields = page.locator('input[aria-label="Label"]');
    const names = await Promise.all((await fields.all()).map((field) => field.inputValue()));
    expect(names.sort()).toEqual(Object.keys(labels).sort());
    await post('alerts', toResolved([quoted]));
  });

  it('keeps the input of the form when a silence cannot be saved', async () => {
    await page.goto(`${notifier.url}/#/silences/new?filter=%7Bnode%3D~%227%7C8%22%7D&comment=because`);
    await page.getByText('No firing alerts affected').waitFor();
    await page.getByLabel('Creator').fill('jane');
    await page.route('**/api/v2/silences', (route) => route.fulfill({ status: 503, json: 'Redis is unavailable' }));
    await button('Create silence').click();
    await page.getByText('Not saved: Redis is unavailable. Your input is kept.').waitFor();
    await page.reload();
    expect(await page.getByLabel('Creator').inputValue()).toBe('jane');
    expect(await page.getByLabel('Comment').inputValue()).toBe('because');
    await page.getByText('7', { exact: true }).waitFor();
    expect(opened.errors.splice(0)).toEqual([expect.stringContaining('503')]);
  });
});

describe('the receivers page', () => {
  it('shows and retries a failed notification, and sends a test', async () => {
    const rejected = anAlert({ alertname: 'Rejected' }, { startsAtMs: Date.now() });
    await post('alerts', [rejected]);
    await page.goto(`${notifier.url}/#/receivers`);
    await page.getByText('rejecting was not notified').waitFor();
    await button('Show request').click();
    await page.getByRole('region', { name: 'Body' }).getByText('"alertname": "Rejected"').waitFor();
    await page.keyboard.press('Escape');
    await rejectingSink.behave({ kind: 'accept' });
    await button('Retry').click();
    await page.getByText('rejecting was not notified').waitFor({ state: 'detached' });
    await waitFor('the notification', () => rejectingSink.accepted.length > 0);
    await page.getByRole('button', { name: 'rejecting', exact: true }).click();
    await button('Send test').click();
    await page.getByText(/^Delivered \(Webhook, /).waitFor();
    await page.getByText('Response: 200').waitFor();
    await post('alerts', toResolved([rejected]));
  });

  it('says if a notification could not be tried', async () => {
    const failed = { id: 'a', integration: 'team/webhook/0', groupLabels: {}, attempts: 0, error: 'maintenance' };
    const json = {
      failedNotifications: [{ ...failed, receiver: 'team', failedAt: new Date().toISOString() }],
      next: null,
    };
    await page.route('**/failed-notifications?*', (route) => route.fulfill({ json }));
    await page.goto(`${notifier.url}/#/receivers`);
    await page.getByText(/^Webhook failed at .+ before an attempt could finish: maintenance$/).waitFor();
  });
});

describe('the routing page', () => {
  it('shows the receiver and group of an alert that is not firing', async () => {
    await page.goto(`${notifier.url}/#/routing`);
    await page.getByLabel('Labels of the alert').fill('alertname="DiskFull",node="9"');
    await page.keyboard.press('Enter');
    await page
      .getByText(/^Not firing: DiskFull fires with other labels/)
      .first()
      .waitFor();
    await page.getByRole('heading', { name: /^team .* and 3 more alerts in the group$/ }).waitFor();
  });
});

const addresses = [
  ['alerts', '#/alerts'],
  ['alert', '#/alerts?alert=FINGERPRINT'],
  ['silences', '#/silences'],
  ['silence form', '#/silences/new?filter=%7Bteam%3D%22web%22%7D'],
  ['explain', '#/explain?filter=%7Bteam%3D%22web%22%7D'],
  ['routing', '#/routing?filter=%7Bteam%3D%22web%22%7D'],
  ['receivers', '#/receivers'],
  ['rules', '#/rules'],
  ['status', '#/status'],
] as const;

describe('the explain page', () => {
  it('explains resolved alerts, and lets the user choose if several are meant', async () => {
    const gone = anAlert({ alertname: 'Gone', node: '7' }, { startsAtMs: Date.now() - 60_000 });
    await post('alerts', [gone]);
    await post('alerts', toResolved([gone]));
    await page.goto(`${notifier.url}/#/explain?filter=Gone`);
    await page.getByRole('heading', { name: /^Gone\b/ }).waitFor();
    await page.getByText(/^Resolved at /).waitFor();
    await page.goto(`${notifier.url}/#/explain?filter=DiskFull`);
    await page.getByRole('link', { name: /^DiskFull.*node\s*2/ }).click();
    await page
      .getByRole('region', { name: 'DiskFull' })
      .getByText(/^node\s*2$/)
      .waitFor();
    await page.getByText(/^Firing since /).waitFor();
  });
});

describe('all pages', () => {
  it.each([
    ['light, on a desktop', 'light', 1360, 850],
    ['dark, on a phone', 'dark', 390, 844],
  ] as const)('are accessible and fit the window: %s', async (_, colorScheme, width, height) => {
    // A silenced alert has other colors.
    const silence = { matchers: [{ name: 'node', value: '5', isRegex: false }], createdBy: 'jane', comment: 'later' };
    const endsAt = new Date(Date.now() + 3_600_000).toISOString();
    await post('silences', { ...silence, startsAt: new Date().toISOString(), endsAt });
    const list = (await get('v2/alerts')) as { fingerprint: string }[];
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height });
    for (const [name, address] of addresses) {
      await page.goto(`${notifier.url}/${address.replace('FINGERPRINT', list[0]?.fingerprint ?? '')}`);
      await page.locator('h1').first().waitFor({ state: 'attached' });
      await waitFor('the content of the page', () =>
        page.evaluate(`document.querySelector('main').textContent.length > 50`),
      );
      expect(await accessibilityViolations(page), name).toEqual([]);
      expect(await horizontalOverflow(page), name).toBeLessThanOrEqual(0);
      await saveScreenshot(page, `${name}, ${colorScheme}`);
    }
  });
});

/** Returns the gzipped size of a file in bytes. */
async function gzipBytes(url: string): Promise<number> {
  const response = await fetch(url, { headers: { 'accept-encoding': 'gzip' } });
  expect(response.headers.get('content-encoding'), url).toBe('gzip');
  return Number(response.headers.get('content-length'));
}
