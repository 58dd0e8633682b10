import { describe, expect, it } from 'vitest';
import { aNotification } from '../integration.contract';
import { getBuiltInTemplates } from './go-templates';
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
  it.each(TEMPLATES)('is in the built-in text %s', (name) => {
    const textWith = (notification: object): string => {
      const facts = new NotificationFacts(aNotification(notification), 'team', 'http://tocsin.test');
      const result = getBuiltInTemplates().go.of(facts).text(`{{ template "${name}" . }}`);
      return result.ok ? result.text : result.error;
    };
    expect(textWith({ links })).toContain(links.acknowledge);
    expect(textWith({})).not.toMatch(/acknowledge/i);
  });
});
