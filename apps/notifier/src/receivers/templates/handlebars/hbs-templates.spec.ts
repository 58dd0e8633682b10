import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Notification } from '../../integration';
import { aNotification, aNotifiedAlert } from '../../integration.contract';
import { getBuiltInTemplates } from '../go-templates';
import { NotificationFacts } from '../notification-facts';
import { renderMessage } from '../rendering';
import type { Rendered, Templates } from '../templates';
import type { HbsPartial } from './hbs-defaults';
import { HbsTemplates } from './hbs-templates';

const START = Date.UTC(2026, 0, 1);
const NOW = START + 3_725_000;

function run(source: string, { files = [], form = 'text', ...overrides }: Options = {}): Rendered {
  const facts = new NotificationFacts(aNotification(overrides), 'team', 'http://tocsin.test');
  return new HbsTemplates(files, () => NOW).of(facts)[form](source);
}
type Options = Partial<Notification> & { files?: readonly HbsPartial[]; form?: 'text' | 'html' };
const toText = (source: string, options?: Options): string => {
  const rendered = run(source, options);
  return rendered.ok ? rendered.text : `failed: ${rendered.error}`;
};

describe('a bug in a template function', () => {
  it.each([
    [
      'Handlebars',
      new HbsTemplates([{ name: 'loop', text: '{{> loop}}' }], () => NOW),
      '{{upper "marked"}}',
      '{{> loop}}',
    ],
    ['Go', getBuiltInTemplates().go, '{{ toUpper "marked" }}', '{{ match "(" "a" }}'],
  ])('is kept for the log in %s, unlike a mistake in the template', (_, templates, source, mistake) => {
    const rendering = templates.of(new NotificationFacts(aNotification(), 'team', 'http://tocsin.test'));
    const upper = vi.spyOn(String.prototype, 'toUpperCase').mockImplementation(function (this: string) {
      if (this === 'marked') throw new TypeError('planted');
      return this.toLocaleUpperCase('en');
    });
    onTestFinished(() => upper.mockRestore());
    expect(Object.keys(rendering.text(source))).toEqual(['ok', 'error', 'bug']);
    expect(Object.keys(rendering.text(mistake))).toEqual(['ok', 'error']);
  });
});

describe('HbsTemplates', () => {
  it.each([
    ['{{status}} {{reason}}', 'firing first notification'],
    ['{{#each alerts}}{{name}} {{labels.instance}} {{annotations.summary}}{{/each}}', 'DiskFull a Disk is full'],
    ['{{#each alerts}}[{{labels.none}}{{annotations.runbook_url}}]{{/each}}', '[]'],
    [
      '{{#each (pairs alerts.[0].labels)}}{{#unless @first}}, {{/unless}}{{name}}={{value}}{{/each}}',
      'alertname=DiskFull, instance=a',
    ],
    ['{{#each alerts as |a i|}}{{i}}:{{a.name}}{{/each}}', '0:DiskFull'],
    ['{{#if resolved}}r{{else}}none{{/if}}{{#unless resolved}}!{{/unless}}', 'none!'],
    ['{{#with alerts.[0]}}{{name}} {{../receiver}}{{/with}}', 'DiskFull team'],
    ['{{#each alerts}}{{duration duration}}{{/each}}', '1h 2m'],
    [
      '{{#each alerts}}{{date startsAt format="ddd DD.MM.YYYY HH:mm ZZ" zone="Europe/Berlin"}}{{/each}}',
      'Thu 01.01.2026 01:00 +01:00',
    ],
    ['{{#each alerts}}{{date startsAt}}{{/each}}', '2026-01-01 00:00:00 UTC'],
    [
      '{{upper status}} {{truncate "a long text" 5}} {{default "" "d"}} {{concat "a" 1}} {{join (take alerts 0) ","}}',
      'FIRING a lo… d a1 ',
    ],
    [
      '{{replace "a.b.c" "." "-"}} {{contains "abc" "b"}} {{and 1 ""}} {{or "" 1}} {{not ""}}',
      'a-b-c true false true true',
    ],
    [
      '{{eq 1 1}} {{ne 1 1}} {{lt 1 2}} {{le 2 2}} {{gt 1 2}} {{ge 1 2}} {{minus 5 2}}',
      'true false true true false false 3',
    ],
    ['[{{httpUrl "javascript:x"}}] {{httpUrl "http://a.test/(b) c"}}', '[] http://a.test/%28b%29%20c'],
    [
      '{{slackText "<&>"}} {{#slackText}}<{{#each alerts}}{{name}}{{/each}}&{{status}}>{{/slackText}}',
      '&lt;&amp;&gt; &lt;DiskFull&amp;firing&gt;',
    ],
    ['{{json groupLabels}}', '{"alertname":"DiskFull"}'],
    ['{{lookup groupLabels "alertname"}}', 'DiskFull'],
    ['{{links.alerts}}', 'http://tocsin.test/#/alerts?receiver=team'],
    [
      '{{links.group}}',
      'http://tocsin.test/#/alerts?receiver=team&filter=%7Balertname%3D%22DiskFull%22%7D&alert=5ae90ff6f82ebe6b',
    ],
    [
      '{{#each alerts}}{{links.source}} {{links.silence}}{{/each}}',
      'http://prometheus/graph http://tocsin.test/#/alerts?alert=5ae90ff6f82ebe6b&silence=1',
    ],
    ['a <b> & "c"', 'a <b> & "c"'],
  ])('renders %s', (source, text) => expect(toText(source)).toBe(text));

  it('classifies alerts by their change since the previous notification', () => {
    const alertWith = (fingerprint: string, endsAtMs = 0, startsAtMs = START) =>
      aNotifiedAlert({ fingerprint, endsAtMs, startsAtMs, labels: { alertname: fingerprint } });
    const lists =
      '{{#each new}}new {{name}};{{/each}}{{#each stillFiring}}still {{name}};{{/each}}' +
      '{{#each unmuted}}unmuted {{name}};{{/each}}{{#each resolved}}resolved {{name}};{{/each}}';
    const alerts = [
      alertWith('a'),
      alertWith('b'),
      alertWith('c', START + 1),
      alertWith('d'),
      alertWith('e', 0, START + 500),
    ];
    const previous = { sequence: 1, atMs: START + 100, firing: ['b', 'c'], resolved: ['d', 'e'] };
    expect(toText(lists, { alerts, previous })).toBe('new a;new e;still b;unmuted d;resolved c;');
    expect(toText(lists, { alerts, previous: null })).toBe('new a;new b;new d;new e;resolved c;');
  });

  it('does not search the previous notification for each alert', () => {
    const alerts = Array.from({ length: 100 }, (_, at) => aNotifiedAlert({ fingerprint: `${at}` }));
    const firing = alerts.map(({ fingerprint }) => fingerprint);
    const includes = vi.spyOn(firing, 'includes');
    const previous = { sequence: 1, atMs: START, firing, resolved: firing };
    expect(toText('{{count stillFiring}}', { alerts, previous })).toBe('100');
    expect(includes).not.toHaveBeenCalled();
  });

  it('escapes for HTML, also in partials that were already used for text', () => {
    const options: Options = {
      groupLabels: { alertname: '<&"' },
      files: [{ name: 'p', text: '{{groupLabels.alertname}}' }],
    };
    const facts = new NotificationFacts(aNotification(options), 'team', '');
    const rendering = new HbsTemplates(options.files ?? [], () => NOW).of(facts);
    expect(rendering.text('{{> p}}')).toEqual({ ok: true, text: '<&"' });
    expect(rendering.html('{{> p}}')).toEqual({ ok: true, text: '&lt;&amp;&quot;' });
  });

  it('uses files as partials, which can replace the default of a setting', () => {
    const files = [{ name: 'slack.default.title', text: 'own: {{title}}' }];
    expect(toText('{{ template "slack.default.title" . }}', { files })).toBe('own: DiskFull: a');
    expect(toText('{{> slack.default.title}}', { files })).toBe('own: DiskFull: a');
  });

  it.each([
    ['{{ template "slack.default.title" . }}', '[FIRING:1] DiskFull (a)'],
    ['{{ if eq .Status "firing" }}red{{ else }}green{{ end }}', 'red'],
  ])('renders the default %s with Go', (source, text) => expect(toText(source)).toBe(text));

  it('gives defaults the same types as Go does', () => {
    const facts = new NotificationFacts(aNotification(), 'team', '');
    const details = { count: '{{ .Alerts.Firing | len }}', firing: '{{ .Alerts.Firing | toJson }}' };
    const render = (templates: Templates) => renderMessage(facts, templates, (rendering) => rendering.value(details));
    expect(render(new HbsTemplates([], () => NOW))).toEqual(render(getBuiltInTemplates().go));
  });

  it.each([
    ['a text instead of a number', '{{gt status 1}}', 'gt needs a number, got "firing"'],
    ['a text instead of a list', '{{count status}}', 'count needs a list, got "firing"'],
    ['an unknown time zone', '{{date 0 zone="Nowhere/Here"}}', 'unknown time zone "Nowhere/Here"'],
    ['a recursive partial', '{{> loop}}', 'calls itself without end'],
    [
      'nested loops',
      '{{#each alerts}}{{#each @root.alerts}}{{#each @root.alerts}}x{{/each}}{{/each}}{{/each}}',
      'exceeded 100000 iterations',
    ],
  ])('fails on %s', (_, source, reason) => {
    const alerts = Array.from({ length: 60 }, () => aNotifiedAlert());
    const rendered = run(source, { files: [{ name: 'loop', text: '{{> loop}}' }], alerts });
    expect(rendered).toMatchObject({ ok: false, error: expect.stringMatching(/^handlebars:/) });
    expect(!rendered.ok && rendered.error.toLowerCase()).toContain(reason.toLowerCase());
  });

  const doubling = Array.from(
    { length: 40 },
    (_, at) => `{{#*inline "p${at}"}}${`{{> p${at + 1}}}`.repeat(2)}{{/inline}}`,
  );

  it.each([
    [
      'partials that each call another one twice',
      `${doubling.join('')}{{#*inline "p40"}}{{/inline}}{{> p0}}`,
      'exceeded 100000 iterations of each',
    ],
    ['long loops', `{{#each alerts}}${'x'.repeat(1_000_000)}{{/each}}`, 'exceeded 4000000 characters'],
    [
      'replacements that give long texts',
      `{{replace (replace "${'a'.repeat(9_999)}" "a" "${'b'.repeat(9_999)}") "b" "cc"}}`,
      'exceeded 4000000 characters',
    ],
    ['long separators', `{{join alerts "${'x'.repeat(1_000_000)}"}}`, 'exceeded 4000000 characters'],
    ['nested blocks', '{{#if status}}'.repeat(1_001) + '{{/if}}'.repeat(1_001), 'exceeded 1000 blocks'],
    ['chains of else', `{{#if a}}${'{{~ else if a}}'.repeat(1_000)}{{/if}}`, 'exceeded 1000 blocks'],
    ['nested calls', `{{upper ${'(upper '.repeat(1_001)}`, 'exceeded 1000 parentheses'],
    ['many expressions', '{{status}}'.repeat(5_001), 'exceeded 5000 expressions'],
  ])('limits templates of API clients: %s', (_, source, reason) => {
    const facts = new NotificationFacts(
      aNotification({ alerts: Array.from({ length: 60 }, () => aNotifiedAlert()) }),
      'team',
      'http://tocsin.test',
    );
    expect(new HbsTemplates([], () => NOW).once(facts).text(source)).toMatchObject({
      ok: false,
      error: expect.stringContaining(reason),
    });
  });

  it('stops `json` at the length limit, even if the template would shorten the result', () => {
    const annotations = { description: 'x'.repeat(100_000) };
    const alerts = Array.from({ length: 60 }, () => aNotifiedAlert({ annotations }));
    const facts = new NotificationFacts(aNotification({ alerts }), 'team', 'http://tocsin.test');
    expect(new HbsTemplates([], () => NOW).once(facts).text('{{truncate (json alerts) 10}}')).toMatchObject({
      ok: false,
      error: expect.stringContaining('exceeded 4000000 characters'),
    });
  });

  it.each([
    '{{constructor}}',
    '{{alerts.constructor}}',
    '{{groupLabels.constructor}}',
    '{{lookup alerts "constructor"}}',
    '{{__proto__}}',
    '{{#with alerts}}{{toString}}{{/with}}',
    '{{#each alerts}}{{lookup labels "__proto__"}}{{/each}}',
  ])('has no access to prototypes: %s', (source) => {
    const rendered = run(source);
    expect(!rendered.ok || rendered.text === '').toBe(true);
  });

  it('returns the position of syntax errors', () => {
    const templates = new HbsTemplates([], () => NOW);
    expect(templates.syntaxError('{{#if a}}\n{{/unless}}', 'mail.hbs')).toMatch(/^handlebars:mail\.hbs:\d+(:\d+)?: /);
    expect(templates.syntaxError('{{> p}}', 'ok.hbs')).toBeNull();
  });

  it('has a template for webhook payloads that is always valid JSON', () => {
    const alerts = [aNotifiedAlert({ annotations: { summary: '"\\\n\u2028<b>' } })];
    const payload: unknown = JSON.parse(toText('{{> webhook.default.payload}}', { alerts }));
    expect(payload).toMatchObject({
      status: 'firing',
      reason: 'first notification',
      receiver: 'team',
      groupLabels: { alertname: 'DiskFull' },
      new: [
        { name: 'DiskFull', annotations: { summary: '"\\\n\u2028<b>' }, links: { source: 'http://prometheus/graph' } },
      ],
      unmuted: [],
      stillFiring: [],
      resolved: [],
      links: {
        alerts: 'http://tocsin.test/#/alerts?receiver=team',
        group:
          'http://tocsin.test/#/alerts?receiver=team&filter=%7Balertname%3D%22DiskFull%22%7D&alert=5ae90ff6f82ebe6b',
      },
    });
  });

  it.each(['javascript:alert(1)', 'data:text/html,x', ''])('omits the link to the source %j', (generatorURL) => {
    const alerts = [aNotifiedAlert({ generatorURL })];
    expect(toText('{{#each alerts}}[{{links.source}}]{{/each}}', { alerts })).toBe('[]');
  });

  it.each(['markdownText', 'teamsText'])('disables mentions with %s', (helper) => {
    expect(toText(`{{${helper} "@everyone <@123> a@b.example"}}`)).toBe('@\u200beveryone \\<@\u200b123\\> a@b.example');
  });
});
