import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { SmtpPeer } from '@tocsin/notifier/receivers/integrations/email/testing/smtp-peer';
import type { Email } from 'postal-mime';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

/** Fires one alert, and returns the email that pages Alice. `templates` is a Go template file. */
async function fireAlert(global: object, templates = ''): Promise<Email> {
  const smtp = await started.add(SmtpPeer.start());
  const directory = await started.add(new TempDirectory());
  const onCall = {
    people: { alice: { contacts: [{ email: 'alice@example.org' }] } },
    schedules: { team: { location: 'Asia/Tokyo', rotations: [{ people: ['alice'], start: '2026-01-01 09:00' }] } },
    escalation_policies: { team: { steps: [{ notify: [{ schedule: 'team' }] }] } },
  };
  const onCallFile = directory.write('oncall.yml', JSON.stringify(onCall));
  const notifier = new ClockedNotifier(new FakeClock(NOON_MS), { onCallFile, externalUrl: 'http://tocsin.test' });
  await started.add(notifier);
  const config = {
    global: {
      smtp_smarthost: `127.0.0.1:${smtp.port}`,
      smtp_from: 't@example.org',
      smtp_require_tls: false,
      ...global,
    },
    route: { receiver: 'team', group_wait: '1s' },
    receivers: [{ name: 'team', email_configs: [{ to: 'team@example.org' }] }],
    templates: [directory.write('own.tmpl', templates)],
  };
  await notifier.start(JSON.stringify(config));
  const alert = { labels: { alertname: 'DiskFull', instance: 'db1' }, annotations: { tocsin_no_data: 'db1 is down' } };
  await notifier.request('POST', '/api/v2/alerts', [alert]);
  await notifier.pass(10_000);
  expect(smtp.mails).toHaveLength(2);

  const page = smtp.mails.find(({ to }) => to.includes('alice@example.org'));
  if (page === undefined) throw new Error('Alice got no email');
  return page.parsed;
}

describe('a page by email', () => {
  it.each(['go', 'handlebars'])(
    'has a subject, the reason, the no-data note, and the link to acknowledge, with template_language: %s',
    async (language) => {
      const page = await fireAlert({ template_language: language });
      expect(page.text).toMatch(/^DiskFull.*You are on call for team\..*Acknowledge: http:\/\/tocsin\.test\/a\//s);
      expect(page.html).toContain('http://tocsin.test/a/');
      expect(page.text).toContain('Firing since Mon 21:00 JST');
      expect(page.subject).toBe('[Firing] DiskFull: db1');
      for (const part of [page.text, page.html]) expect(part).toContain('No data: db1 is down');
    },
  );

  it("follows the user's own Go template", async () => {
    const page = await fireAlert({}, '{{ define "email.default.html" }}Ours: {{ .Status }}{{ end }}');
    expect(page.html).toMatch(/^Ours: firing/);
  });
});
