// cspell:ignore anotations
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readConfig } from '../../config/config.loader';
import { aNotification } from '../integration.contract';
import { LAYOUTS } from './handlebars/hbs-layouts';
import { NotificationFacts } from './notification-facts';
import { withHandlebars } from './open-templates.loader';
import type { Rendered } from './templates';

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'tocsin-templates-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const file = (name: string, text: string): void => writeFileSync(join(folder, name), text);

/** A configuration with one Slack receiver. */
function config(slack: object, more: object = {}): string {
  const entry = { api_url: 'http://slack.test/', ...slack };
  const { receiver = {}, ...rest } = more as { receiver?: object };
  return JSON.stringify({
    route: { receiver: 'team' },
    templates: ['*.tmpl', '*.hbs'],
    receivers: [{ name: 'team', slack_configs: [entry], ...receiver }],
    ...rest,
  });
}

const load = (text: string) => readConfig(text, folder, { matcherMode: 'fallback' });

async function render(text: string, source: string): Promise<Rendered> {
  const loaded = await load(text);
  if (!loaded.ok) throw new Error(loaded.findings.map(({ message }) => message).join());
  const { templates, receivers } = loaded.config;
  const language = receivers[0]?.templateLanguage ?? 'go';
  return templates[language].of(new NotificationFacts(aNotification(), 'team', '')).text(source);
}

describe('openTemplates', () => {
  it('loads files, which replace built-in templates and those of earlier files', async () => {
    file('a.tmpl', '{{ define "x" }}a{{ end }}{{ define "__subject" }}own{{ end }}');
    file('b.tmpl', '{{ define "x" }}b {{ template "c.tmpl" . }}{{ end }}');
    file('c.tmpl', 'c is {{ .Status }}');
    expect(await render(config({}), '{{ template "x" . }} {{ template "slack.default.title" . }}')).toEqual({
      ok: true,
      text: 'b c is firing own',
    });
  });

  it.each([
    ['global', { global: { template_language: 'handlebars' } }],
    ['the receiver', { receiver: { template_language: 'handlebars' } }],
  ])('loads Handlebars templates with template_language in %s', async (_, more) => {
    file('own.hbs', '{{upper status}}');
    expect(await render(config({}, more), '{{> own}} {{name}}'.replace('{{name}}', '{{receiver}}'))).toEqual({
      ok: true,
      text: 'FIRING team',
    });
  });

  it('creates Handlebars once if the configuration does not use it', async () => {
    const loaded = await load(config({}));
    if (!loaded.ok) throw new Error('the configuration must be valid');
    const { templates } = loaded.config;
    const added = await withHandlebars(templates);
    expect(added).not.toBe(templates);
    expect(await withHandlebars(templates)).toBe(added);
    expect(await withHandlebars(added)).toBe(added);
  });

  it('reports the position of syntax errors', async () => {
    file('a.tmpl', '{{ define "x" }}\n{{ unknown }}{{ end }}');
    file('b.hbs', '{{#if a}}');
    expect(await load(config({}))).toMatchObject({
      ok: false,
      findings: [
        { path: ['templates', 0], message: 'template: a.tmpl:2: function "unknown" not defined' },
        {
          path: ['templates', 1],
          message: 'handlebars:b.hbs:1: a tag or block is invalid or not closed, near {{#if a}}',
        },
      ],
    });
  });

  it('reports invalid patterns and languages', async () => {
    const errorsOf = async (more: object) => {
      const loaded = await load(config({}, more));
      return loaded.ok ? [] : loaded.findings.map(({ message }) => message);
    };
    expect(await errorsOf({ templates: ['[.tmpl'] })).toEqual(['syntax error in pattern']);
    expect(await errorsOf({ global: { template_language: 'jinja' } })).toEqual([
      'template_language must be one of go, handlebars, got "jinja"',
    ]);
  });

  it('shows the template language in the effective configuration', async () => {
    const loaded = await load(config({}, { receiver: { template_language: 'handlebars' } }));
    expect(loaded.ok && (await loaded.config.printed())).toContain('template_language: handlebars');
  });
});

describe('lintTemplates', () => {
  const lint = async (text: string) => {
    const loaded = await load(text);
    return loaded.ok ? loaded.config.lint.filter(({ code }) => code === 'template-fails') : loaded.findings;
  };

  it.each([
    ['tocsin.chat.hbs', '{{message.typo}}'],
    ['tocsin.email.hbs', '{{#each message.sections}}{{typo}}{{/each}}'],
    ['tocsin.push.hbs', '{{#if message.why}}{{message.typo}}{{/if}}'],
    ['tocsin.text.hbs', '{{#if message.notes}}{{message.typo}}{{/if}}'],
    ['a.tmpl', '{{ define "slack.default.text" }}{{ .typo }}{{ end }}'],
  ])('finds a mistake in %s, which no setting calls', async (name, text) => {
    file(name, text);
    expect(await lint(config({}))).toMatchObject([{ message: expect.stringMatching(`${name}:1.*typo`) }]);
  });

  it('accepts unchanged copies of the layouts', async () => {
    for (const { name, text } of LAYOUTS) file(`${name}.hbs`, text);
    expect(await lint(config({}))).toEqual([]);
  });

  it('accepts the defaults of all kinds', async () => {
    const secret = 'x';
    const url = 'http://x.test/';
    const receivers = [
      {
        name: 'all',
        slack_configs: [{ api_url: url }],
        email_configs: [{ to: 'a@x.test', from: 'b@x.test', smarthost: 'x.test:25' }],
        pagerduty_configs: [{ routing_key: secret }],
        opsgenie_configs: [{ api_key: secret }],
        victorops_configs: [{ api_key: secret, routing_key: secret }],
        pushover_configs: [{ user_key: secret, token: secret }],
        sns_configs: [{ topic_arn: secret, sigv4: { region: 'x' } }],
        telegram_configs: [{ bot_token: secret, chat_id: 1 }],
        discord_configs: [{ webhook_url: url }],
        webex_configs: [{ room_id: secret, http_config: { authorization: { credentials: secret } } }],
        msteams_configs: [{ webhook_url: url }],
        msteamsv2_configs: [{ webhook_url: url }],
        jira_configs: [{ api_url: url, project: 'P', issue_type: 'Bug' }],
        rocketchat_configs: [{ token: secret, token_id: secret }],
        mattermost_configs: [{ webhook_url: url }],
        wechat_configs: [{ api_secret: secret, corp_id: secret }],
        incidentio_configs: [{ url, alert_source_token: secret }],
        webhook_configs: [{ url }],
        ntfy_configs: [{ topic: secret }],
        dingtalk_configs: [{ webhook_url: url }],
        feishu_configs: [{ webhook_url: url }],
        wecom_configs: [{ webhook_url: url }],
        googlechat_configs: [{ webhook_url: url }],
      },
    ];
    // Without a file of templates, the built-in ones are not rendered.
    file('own.tmpl', '');
    const templates = ['own.tmpl'];
    for (const template_language of ['go', 'handlebars']) {
      const text = JSON.stringify({ global: { template_language }, route: { receiver: 'all' }, receivers, templates });
      expect(await lint(text), template_language).toEqual([]);
    }
  });

  it('reports template errors with their position and the group', async () => {
    const text = [
      'route: {receiver: team}',
      'receivers:',
      '- name: team',
      '  slack_configs:',
      '  - api_url: http://slack.test/',
      "    title: '{{ .Sttus }}'",
      "    text: '{{ (index .Alerts.Firing 0).Labels.x }}'",
      '    fields: [{title: t, value: \'{{ template "none" . }}\'}]',
    ].join('\n');
    expect(await lint(text)).toMatchObject([
      { line: 6, column: 12, message: expect.stringMatching(/can't evaluate field Sttus .*\(on a firing group\)$/) },
      { line: 7, column: 11, message: expect.stringMatching(/slice index out of range \(on a resolved group\)$/) },
      { line: 8, message: expect.stringMatching(/template "none" not defined \(on a firing group\)$/) },
    ]);
  });

  it('reports the same mistake between other texts', async () => {
    const receivers = ['a', 'b'].map((name) => ({
      name,
      slack_configs: [{ api_url: 'http://slack.test/', title: `${name}: {{ .Sttus }}`, text: `{{ .Status }} ${name}` }],
    }));
    const found = await lint(JSON.stringify({ route: { receiver: 'a' }, receivers }));
    expect(found.map(({ path, message }) => [path[1], /:1:\d+/.exec(message)?.[0]])).toEqual([
      [0, ':1:6'],
      [1, ':1:6'],
    ]);
  });

  it.each([
    ['go', 'http://x.test/canary/{{ template "canary" . }}'],
    ['handlebars', 'http://x.test/canary/{{ .CommonLabels.canary }}'],
  ])('redacts an invalid URL in %s', async (template_language, url) => {
    const receivers = [{ name: 'team', webhook_configs: [{ url }] }];
    const found = await lint(JSON.stringify({ global: { template_language }, route: { receiver: 'team' }, receivers }));
    expect(found).toHaveLength(1);
    expect(JSON.stringify(found)).not.toContain('canary');
  });

  it('reports the first mistake in each Handlebars template, also in files', async () => {
    file('row.hbs', '{{labels.pod}} {{anotations.summary}}\n');
    const text = [
      'global: {template_language: handlebars}',
      'templates: ["*.hbs"]',
      'route: {receiver: team}',
      'receivers:',
      '- name: team',
      '  slack_configs:',
      '  - api_url: http://slack.test/',
      "    title: '{{#if stauts}}{{foo}}{{/if}}'",
      "    text: '{{#each unmuted}}{{> row}}{{/each}}'",
    ].join('\n');
    const hint = 'template error, the fallback message would be sent: handlebars:';
    expect((await lint(text)).map(({ line, message }) => [line, message.replace(hint, '')])).toEqual([
      [8, '1:6: there is no "stauts"; did you mean "status"? (on a firing group)'],
      [
        9,
        'row.hbs:1:17: there is no "anotations"; did you mean "annotations"? (on a group with new, old, unmuted and resolved alerts)',
      ],
    ]);
  });

  it('reports errors in default templates at the integration', async () => {
    file('a.tmpl', '{{ define "__subject" }}{{ .Nothing }}{{ end }}');
    const found = await lint(config({}));
    expect(found.length).toBeGreaterThan(0);
    expect(found[0]).toMatchObject({ path: ['receivers', 0, 'slack_configs', 0] });
    expect(found[0]?.message).toContain('template: a.tmpl:1:');
  });
});
