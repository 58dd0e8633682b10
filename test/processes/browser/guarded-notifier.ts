import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Page } from 'playwright-core';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import type { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startNotifier } from '../../support/tocsin';

const ROLES = `
anonymous: [sender]
roles:
  - { group: sre, role: admin }
  - { group: web, role: responder, only: ['team="web"'] }
  - { user: 'bob@example.com', role: responder }
`;

interface Setup {
  /** The section `proxy` or `openid` of the access file. */
  readonly login: string;
  /** The content of the file `secret`. */
  readonly secret?: string;
  readonly flags?: readonly string[];
}

/** Starts a notifier with an access file and one alert for each of two teams. `links` are the fragments that open them. */
export async function startGuardedNotifier(started: Started, { login, secret = '', flags = [] }: Setup) {
  const directory = new TempDirectory();
  directory.write('secret', secret);
  const notifier = await started.add(
    startNotifier({
      directory,
      config: 'route: { receiver: a, group_by: [alertname] }\nreceivers: [{ name: a }]',
      flags: [`--access.file=${directory.write('access.yml', login + ROLES)}`, ...flags],
    }),
  );
  const web = { alertname: 'WebDown', team: 'web' };
  const db = { alertname: 'DbDown', team: 'db' };
  await postAlerts(notifier.url, [anAlert(web), { ...anAlert(db), annotations: { summary: 'The database is down' } }]);
  const toLink = (labels: typeof web): string => `#/alerts?alert=${fingerprint(labels)}`;
  return { url: notifier.url, links: { web: toLink(web), db: toLink(db) } };
}

/** Fills in the form of `OpenIdProvider`. */
export async function signInAtProvider(page: Page, account: string): Promise<void> {
  await page.getByLabel('Account').fill(account);
  await page.getByRole('button', { name: 'Sign in' }).click();
}
