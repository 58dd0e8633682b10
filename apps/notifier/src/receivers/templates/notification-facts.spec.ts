import { describe, expect, it } from 'vitest';
import { aNotification, aNotifiedAlert } from '../integration.contract';
import { GoTemplates } from './go-templates';
import { NotificationFacts, describeSuppressionNote } from './notification-facts';

const untilMs = Date.UTC(2026, 1, 3, 14, 30);
const suppression = { kind: 'silenced', by: 'jane', comment: 'moving eu1', untilMs } as const;
const TEXT = 'silenced by jane until 2026-02-03 14:30 UTC: moving eu1';

describe('describeSuppressionNote', () => {
  it.each([
    [suppression, TEXT],
    [{ ...suppression, by: '', comment: ' two\nlines ', untilMs: null }, 'silenced: two lines'],
    [{ ...suppression, by: 'eve\n\nresolved', comment: '', untilMs: null }, 'silenced by eve resolved'],
    [{ kind: 'inhibited', by: 'NodeDown', comment: '', untilMs: null } as const, 'inhibited by NodeDown'],
  ])('is readable: %j', (note, text) => expect(describeSuppressionNote(note)).toBe(text));
});

/** The longest built-in text of each receiver that gets one when alerts are sent as resolved. */
const BODIES = [
  'dingtalk.default.message',
  'discord.default.message',
  'email.default.html',
  'jira.default.description',
  'mattermost.default.text',
  'msteams.default.text',
  'msteamsv2.default.text',
  'ntfy.default.message',
  'pagerduty.default.description',
  'pushover.default.message',
  'rocketchat.default.text',
  'slack.default.text',
  'sns.default.message',
  'telegram.default.message',
  'victorops.default.state_message',
  'webex.default.message',
  'wechat.default.message',
];

describe('built-in templates', () => {
  const templates = new GoTemplates(() => untilMs);
  const call = (name: string) => `{{ template "${name}" . }}`;
  const alerts = [aNotifiedAlert({ endsAtMs: untilMs - 60_000, muted: true })];
  const render = (name: string, more: object) => {
    const facts = new NotificationFacts(aNotification({ alerts, ...more }), 'team', 'http://tocsin.test');
    const run = templates.of(facts);
    const result = name.endsWith('.html') ? run.html(call(name)) : run.text(call(name));
    if (!result.ok) throw new Error(result.error);
    return result.text;
  };

  it.each(BODIES)('say by whom and until when alerts were silenced: %s', (name) => {
    expect(render(name, { suppression })).toContain(TEXT);
    expect(render(name, {})).not.toContain('silenced');
  });

  it.each(BODIES)('say who acknowledged which alerts: %s', (name) => {
    const [db1, db2, db3] = ['db1', 'db2', 'db3'].map((instance) =>
      aNotifiedAlert({ labels: { alertname: 'DiskFull', instance } }),
    );
    const acknowledgedBy = 'alice';
    const text = render(name, { alerts: [{ ...db1, acknowledgedBy }, db2, { ...db3, acknowledgedBy }] });
    expect(text).toContain('Acknowledged by alice: DiskFull db1, DiskFull db3');
    const several = [{ ...db1, acknowledgedBy }, { ...db2, acknowledgedBy: 'bob' }, db3];
    expect(render(name, { alerts: several })).toContain('Acknowledged by alice: DiskFull db1; by bob: DiskFull db2');
    expect(render(name, { alerts: [db1, db2, db3] })).not.toContain('Acknowledged');
    expect(render(name, { alerts: [db1], reason: 'not acknowledged' })).toContain('Not acknowledged');
  });

  it.each(BODIES)('say why someone is paged: %s', (name) => {
    const why = 'You are on call for db.';
    const db1 = aNotifiedAlert({ labels: { alertname: 'DiskFull', instance: 'db1' } });
    const text = render(name, { alerts: [db1], reason: 'not acknowledged', why });
    expect(text).toContain(why);
    expect(text).not.toContain('Not acknowledged');
    const taken = { ...db1, acknowledgedBy: 'alice' };
    expect(render(name, { alerts: [taken], why })).toContain(`${why} Acknowledged by alice: DiskFull db1`);
  });

  it('say first what is wrong in Telegram, which shows no title', () => {
    const text = render('telegram.default.message', { alerts: [aNotifiedAlert()], why: 'You are on call for db.' });
    expect(text).toMatch(/^\[FIRING:1\] DiskFull[^]*You are on call for db\./);
  });

  it('escape comments and names for Slack', () => {
    const text = render('slack.default.text', { suppression: { ...suppression, comment: '<!channel> & co' } });
    expect(text).toContain('&lt;!channel&gt; &amp; co');
    const taken = aNotifiedAlert({ acknowledgedBy: '<!here>' });
    expect(render('slack.default.text', { alerts: [taken] })).toContain('by &lt;!here&gt;');
  });

  it('have another title and color than for resolved alerts', () => {
    expect(render('slack.default.title', { suppression })).toContain('[SILENCED]');
    expect(render('slack.default.title', {})).toContain('[RESOLVED]');
    expect(render('slack.default.color', { suppression })).toBe('#808080');
    expect(render('slack.default.color', {})).toBe('good');
  });
});
