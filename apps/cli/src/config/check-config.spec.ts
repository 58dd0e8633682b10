import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { tocsin, tocsinWith } from '../testing/fake-server';

describe('tocsin check config', () => {
  const folder = mkdtempSync(join(tmpdir(), 'check-config-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  it('names the right command for a rule file', async () => {
    const file = join(folder, 'rules.yml');
    writeFileSync(file, 'groups: []\n');
    expect(await tocsin('check', 'config', file)).toMatchObject({
      code: 1,
      err: `${file}: this is a rule file: check it with 'tocsin check rules'\ntocsin: error: failed to validate 1 file(s)\n`,
    });
  });

  /** Checks a configuration with this receiver, which can call the partial `body`. */
  function checkReceiver(receiver: object, ...flags: string[]) {
    const file = join(folder, 'receiver.yml');
    writeFileSync(join(folder, 'body.hbs'), '{"impact": "{{commonAnnotations.impact}}" }');
    const global = { smtp_smarthost: 'mail.test:25', smtp_from: 'a@mail.test' };
    const receivers = [{ name: 'team', ...receiver }];
    writeFileSync(file, JSON.stringify({ global, templates: ['body.hbs'], route: { receiver: 'team' }, receivers }));
    return tocsin('check', 'config', file, ...flags);
  }

  it.each([
    ['go', { subject: 'Alert' }, 'headers: { Subject: … }'],
    ['go', { template_language: 'handlebars' }, 'set it on the receiver'],
    ['go', { html: '{{> body}}' }, 'set template_language: handlebars'],
    ['go', { text: '{{upper commonLabels.job}}' }, 'set template_language: handlebars'],
    ['handlebars', { html: '{{#each alerts}}{{generatorURL}}{{/each}}' }, 'did you mean "links.source"'],
    ['handlebars', { html: '{{> mail}}' }, 'list mail.hbs under templates'],
  ])('names the fix for an email in %s with %j', async (template_language, own, fix) => {
    const { err } = await checkReceiver({ template_language, email_configs: [{ to: 'b@mail.test', ...own }] });
    expect(err).toContain(fix);
  });

  it.each([
    ['handlebars', '{"text": "{{commonAnnotations.summary}}" }', /breaks this JSON.*the json helper/],
    ['handlebars', '{"text": "{{#unless firing}}{{commonLabels.job}}{{/unless}}" }', /breaks this JSON/],
    ['handlebars', '[{{#each firing}}{{json name}}{{/each}}]', /invalid JSON/],
    ['handlebars', '{"key": "{{groupKey}}" }', /invalid JSON/],
    ['handlebars', '{"text": {{json title}}}', /put a space/],
    ['go', '{{alerts.length}}', /looks like Handlebars/],
    ['handlebars', '{{> body}}', /breaks this JSON/],
    ['handlebars', { tags: '[{{#each alerts}}"{{labels.disk}}",{{/each}}]' }, /breaks this JSON/],
    ['handlebars', '[{{#each alerts}}{{json name}}{{/each}}]', /invalid JSON/],
    ['go', '{"text": "{{ .CommonAnnotations.summary }}"}', /breaks this JSON.*toJson/],
    ['go', '{"text": {{ .CommonAnnotations.summary | toJson }}}', /^$/],
    ['handlebars', '{"text": {{json commonAnnotations.summary}}, "status": "{{status}}" }', /^$/],
    ['handlebars', '{{> webhook.default.payload}}', /^$/],
    ['handlebars', { text: '[{{commonLabels.job}}] "{{title}}"' }, /^$/],
  ])('finds out whether an alert can break the %s payload %j', async (template_language, payload, warning) => {
    const { err } = await checkReceiver({
      template_language,
      webhook_configs: [{ url: 'http://hook.test/', payload }],
    });
    expect(err).toMatch(warning);
  });

  it.each([
    [{ html: '{{> body}}' }, [], 0],
    [{ html: '{{> body}}' }, ['--lint-fatal'], 3],
    [{ html: '{{> body}}' }, ['--lint-fatal', '--no-lint'], 0],
    [{}, ['--lint-fatal'], 0],
    [{ subject: 'Alert' }, ['--lint-fatal'], 1],
  ])('exits for an email with %j and the flags %j with %i', async (own, flags, code) => {
    expect(await checkReceiver({ email_configs: [{ to: 'b@mail.test', ...own }] }, ...flags)).toMatchObject({ code });
  });

  it('names the right command for an on-call file', async () => {
    const file = join(folder, 'oncall.yml');
    writeFileSync(file, 'people: {}\n');
    const { code, err } = await tocsin('check', 'config', file);
    expect(code).toBe(1);
    expect(err).toContain(`check it with 'tocsin check config alertmanager.yml --oncall.file=${file}'`);
  });

  it.each([
    ['name: db\nsilences: { move: { matchers: [a=b], comment: c, end: 2030-02-01 18:00 } }', 0, ' - 1 silences'],
    ['name: db\nsilences: { move: { matchers: [a=b], comment: c, end: soon } }', 1, 'yml:2:55: expected a time'],
    ['silences: { move: { matchers: [a=b], comment: c, end: 2030-02-01 } }', 1, '"name"'],
    ['name: db\nsilence: { move: { matchers: [a=b], comment: c, end: 2030-02-01 } }', 1, 'did you mean "silences"'],
    ['silences: { max_duration: 7d }', 0, ' - 0 roles'],
  ])('tells a file of silences from an access file, and checks it without a server: %j', async (text, code, said) => {
    const file = join(folder, 'silences.yml');
    writeFileSync(file, text);
    const result = await tocsin('check', 'config', file);
    expect(result.out + result.err).toContain(said);
    expect(result.code).toBe(code);
  });

  it('fails if it was given an on-call file, but no configuration to check it with', async () => {
    const file = join(folder, 'prometheus.yml');
    writeFileSync(file, 'scrape_configs: []\n');
    const result = await tocsin('check', 'config', file, '--oncall.file=missing.yml');
    expect(result).toMatchObject({ code: 1, err: expect.stringContaining('--oncall.file was not checked') });
    expect(await tocsinWith({ TOCSIN_ONCALL_FILE: 'missing.yml' }, 'check', 'config', file)).toMatchObject({ code: 0 });
  });

  it('also checks the files that TOCSIN_ONCALL_FILE and TOCSIN_EXTENSIONS_FILE name, as a notifier reads them', async () => {
    const file = join(folder, 'alertmanager.yml');
    const added = join(folder, 'added.yml');
    writeFileSync(file, 'route: { receiver: team }\nreceivers: [{ name: team }]\n');
    writeFileSync(added, 'nonsense: 1\n');
    expect(await tocsin('check', 'config', file)).toMatchObject({ code: 0 });
    for (const variable of ['TOCSIN_ONCALL_FILE', 'TOCSIN_EXTENSIONS_FILE'])
      expect(await tocsinWith({ [variable]: added }, 'check', 'config', file), variable).toMatchObject({
        code: 1,
        err: expect.stringContaining(`${added}:1:1`) as string,
      });
  });
});
