import { describe, expect, it } from 'vitest';
import { buildDiscordMessage } from '../../discord/discord.integration';
import { configOf } from '../../testing/built-integration';
import { renderMessage } from '../rendering';
import { KUBERNETES_CASES, kubernetesFacts, NOW_MS } from '../testing/kubernetes-alerts';
import { HBS_DEFAULTS } from './hbs-defaults';
import { HbsTemplates } from './hbs-templates';

const templates = new HbsTemplates([], () => NOW_MS);

/** Has the results, for reviews and for the pictures in the documentation. */
const FOLDER = '../../../../../../test/messages';

/** What users see of each receiver: a title, if it has one, and a text. */
const MESSAGES = HBS_DEFAULTS.map(({ name }) => name)
  .filter((name) => /\.(?:text|message|description|state_message|instances)$/.test(name))
  .filter((name) => !/^(?:opsgenie\.default\.message|pagerduty\.default\.description)$/.test(name));

describe('Built-in Handlebars messages for a Kubernetes cluster', () => {
  it.each(MESSAGES)('%s', async (name) => {
    const shown = KUBERNETES_CASES.map((example) => {
      const run = templates.of(kubernetesFacts(example));
      const form = name.startsWith('telegram') ? 'html' : 'text';
      const [title, text] = [run.text('{{> subject}}'), run[form](`{{> ${name}}}`)].map((result) =>
        result.ok ? result.text : result.error,
      );
      return `==== ${example}\n==== ${title}\n${text}\n`;
    });
    await expect(shown.join('\n')).toMatchFileSnapshot(`${FOLDER}/${name}.txt`);
  });

  it.each(KUBERNETES_CASES)('email.default.html: %s', async (example) => {
    const mail = templates.of(kubernetesFacts(example)).html('{{> email.default.html}}');
    await expect(mail.ok ? mail.text : mail.error).toMatchFileSnapshot(
      `${FOLDER}/email/${example.replaceAll(' ', '-')}.html`,
    );
  });

  it('has all twelve alerts in Discord, whose limit is the lowest of the chats', () => {
    const config = configOf('discord', { webhook_url: 'http://discord.test/' });
    const rendered = renderMessage(kubernetesFacts('twelve pods'), templates, (rendering) =>
      JSON.stringify(buildDiscordMessage(config, rendering)),
    );
    const message = rendered.ok ? rendered.message : rendered.error;
    expect(message.match(/shop\/checkout-[\w-]+: A container keeps crashing/g)).toHaveLength(12);
    expect(message).toContain('[All alerts](');
  });
});
