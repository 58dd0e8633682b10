import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { SmtpPeer } from '@tocsin/notifier/receivers/integrations/email/testing/smtp-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { ClockedNotifier } from './support/clocked-notifier';
import { NOON_MS } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

describe('an email to a working, a greylisted, and a dead mailbox', () => {
  it('arrives once in the first two, through a reload and a restart, and the third is reported', async () => {
    const codesByAddress = new Map([
      ['gray@x.org', 450],
      ['gone@x.org', 550],
    ]);
    const smtp = await started.add(
      SmtpPeer.start({
        onRcptTo: ({ address }, _, done) => {
          const responseCode = codesByAddress.get(address);
          done(responseCode === undefined ? undefined : Object.assign(new Error('no'), { responseCode }));
        },
      }),
    );
    const config = JSON.stringify({
      global: { smtp_smarthost: `127.0.0.1:${smtp.port}`, smtp_from: 't@x.org', smtp_require_tls: false },
      route: { receiver: 'team', group_wait: '1s' },
      receivers: [{ name: 'team', email_configs: [{ to: 'ops@x.org, gray@x.org, gone@x.org' }] }],
    });
    const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS)));
    const request = (method: string, path: string, body?: object) =>
      notifier.request(method, `/api/tocsin/v1/${path}`, body);
    await notifier.start(config);
    await notifier.fire(['DiskFull']);
    await notifier.pass(2_000);
    await notifier.reload(config);
    await notifier.halt();
    codesByAddress.delete('gray@x.org');
    await notifier.start();
    await notifier.pass(30_000);

    expect(smtp.mails.map(({ to }) => to)).toEqual([['ops@x.org'], ['gray@x.org']]);
    expect(new Set(smtp.mails.map(({ parsed }) => parsed.messageId)).size).toBe(1);
    for (const at of [undefined, new Date(NOON_MS + 5_000).toISOString()]) {
      const explanation = await request('POST', 'explain', { labels: { alertname: 'DiskFull' }, at });
      expect(JSON.stringify(explanation)).toMatch(/The mail server did not accept (?:",")?gone@x\.org/);
    }
    expect(await request('GET', 'timeline/notifications')).toMatchObject({
      integrations: [{ missedRecipients: { addresses: 'gone@x.org', error: '550 no' } }],
    });
    expect(await request('POST', 'receivers/team/test')).toMatchObject({
      integrations: [{ outcome: 'failed', error: 'delivered, but not to gone@x.org: 550 no' }],
    });
  });
});
