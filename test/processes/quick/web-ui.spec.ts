import { afterAll, describe, expect, it, onTestFailed } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { Started } from '../../support/started';
import { startNotifier } from '../../support/tocsin';
import { openPage, startBrowser } from '../browser/browser';

const started = new Started();
afterAll(() => started.stopAll());

describe('web UI', () => {
  it('shows new alerts in Chromium as they are received', async () => {
    const config = 'route: { receiver: team }\nreceivers: [{ name: team }]\n';
    const [notifier, browser] = await Promise.all([started.add(startNotifier({ config })), startBrowser()]);
    await started.add({ stop: () => browser.close() });
    await postAlerts(notifier.url, [anAlert({ alertname: 'DiskFull' })]);

    const { page, errors } = await openPage(browser, `${notifier.url}/#/alerts`);
    onTestFailed(async () => console.error(`The page shows: ${await page.innerText('body')}`, errors));
    const rowOf = (name: string) => page.locator('[data-alert]').filter({ hasText: name });
    await rowOf('DiskFull').waitFor();
    await postAlerts(notifier.url, [anAlert({ alertname: 'HighLoad' })]);
    await rowOf('HighLoad').waitFor();
    expect(errors).toEqual([]);
  });
});
