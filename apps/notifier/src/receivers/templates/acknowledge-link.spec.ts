import { describe, expect, it } from 'vitest';
import { aNotification } from '../../notifications/integration.contract';
import { getBuiltInTemplates } from './go-templates';
import { HbsTemplates } from './handlebars/hbs-templates';
import { NotificationFacts } from './notification-facts';

const links = { acknowledge: 'http://tocsin.test/a/acknowledge', silence: 'http://tocsin.test/a/silence' };

/** The built-in template with the link, for each kind of receiver that has one. */
const TEMPLATES = [
  'discord.default.message',
  'email.default.html',
  'mattermost.default.text',
  'msteams.default.text',
  'msteamsv2.default.text',
  'pushover.default.url',
  'rocketchat.default.text',
  'slack.default.text',
  'sns.default.message',
  'telegram.default.message',
  'webex.default.message',
  'wechat.default.message',
];

describe('the link to acknowledge', () => {
  const languages = [
    ['Go', getBuiltInTemplates().go, (name: string) => `{{ template "${name}" . }}`],
    ['Handlebars', new HbsTemplates([], () => 0), (name: string) => `{{> ${name}}}`],
  ] as const;
  const rows = languages.flatMap(([language, templates, call]) =>
    TEMPLATES.map((name) => [name, language, templates, call(name)] as const),
  );

  it.each(rows)('is in the built-in text %s in %s', (_, __, templates, source) => {
    const textWith = (notification: object): string => {
      const facts = new NotificationFacts(aNotification(notification), 'team', 'http://tocsin.test');
      const result = templates.of(facts).text(source);
      return result.ok ? result.text : result.error;
    };
    expect(textWith({ links })).toContain(links.acknowledge);
    expect(textWith({})).not.toMatch(/acknowledge/i);
  });
});
