// cspell:ignore alrts firring fromat fullnone
import { describe, expect, it } from 'vitest';
import { aNotification, aNotifiedAlert } from '../../integration.contract';
import { NotificationFacts } from '../notification-facts';
import { HbsTemplates } from './hbs-templates';

const FILES = [
  { name: 'own', text: 'line 1\n{{#each alerts}}{{nme}}{{/each}}\n' },
  { name: 'row', text: '{{labels.instance}} {{mark}}' },
  { name: 'badge', text: '{{#if color}}{{color}}{{else if showLinks}}links{{else}}{{default link "plain"}}{{/if}}' },
  { name: 'cell', text: '{{#bold}}*{{/bold}}{{#link}}<{{this}}>{{else}}no link{{/link}}' },
  { name: 'typo', text: '{{#if firring}}x{{/if}}' },
];
const alerts = [aNotifiedAlert({ labels: { alertname: 'DiskFull', code: '500' } })];
const facts = new NotificationFacts(aNotification({ alerts }), 'team', 'http://tocsin.test');
const templates = new HbsTemplates(FILES, () => Date.UTC(2026, 0, 1, 1));
const rendered = (source: string): string => {
  const result = templates.of(facts).text(source);
  return result.ok ? result.text : result.error;
};

describe('Mistakes in Handlebars templates', () => {
  it.each([
    ['{{#each alerts}}{{annotation.summary}}{{/each}}', '1:18: there is no "annotation"; did you mean "annotations"?'],
    ['{{foo}}', '1:2: there is no "foo"'],
    ['{{Status}}', '1:2: there is no "Status"; did you mean "status"?'],
    ['\n{{#if firring}}x{{/if}}', '2:6: there is no "firring"; did you mean "firing"?'],
    ['{{#each alrts}}x{{/each}}', '1:8: there is no "alrts"; did you mean "alerts"?'],
    ['{{upper (lower stauts)}}', '1:15: there is no "stauts"; did you mean "status"?'],
    ['{{date alerts.[0].startAt}}', '1:7: there is no "startAt"; did you mean "startsAt"?'],
    ['{{> own}}', 'own.hbs:2:18: there is no "nme"; did you mean "name"?'],
    ['{{#each alerts}}{{> row}}{{/each}}', 'row.hbs:1:22: there is no "mark"'],
    ['{{> typo}}', 'typo.hbs:1:6: there is no "firring"; did you mean "firing"?'],
    ['{{#if color}}x{{/if}}', '1:6: there is no "color"'],
    ['{{summary}}', '1:2: there is no "summary"; did you mean "commonAnnotations.summary"?'],
    ['{{> onw}}', ' The partial onw could not be found'],
    ['{{links.alert}}', '1:2: there is no "alert"; did you mean "alerts"?'],
    ['{{annotations.summary}}', '1:2: there is no "annotations"; did you mean "commonAnnotations"?'],
    ['{{#each alerts}}{{receiver}}{{/each}}', '1:18: there is no "receiver"'],
    ['{{#each alerts}}{{#if name}}{{../../receiver}}{{/if}}{{/each}}', '1:30: there is no "receiver"'],
    ['{{#each alerts as |alert|}}{{alert.nme}}{{/each}}', '1:29: there is no "nme"; did you mean "name"?'],
    ['{{@index}}', '1:2: there is no "index"'],
    ['{{alerts.name}}', '1:2: there is no "name"'],
    ['{{status.text}}', '1:2: there is no "text"'],
    ['{{toUpper status}}', '1:0: there is no helper "toUpper"; did you mean "upper"?'],
    ['{{log status}}', '1:0: there is no helper "log"'],
    ['{{blockHelperMissing status}}', '1:0: there is no helper "blockHelperMissing"'],
    ['{{date 0 fromat="HH"}}', '1:0: there is no option "fromat"; did you mean "format"?'],
    ['{{upper}}', '1:0: there is no "upper"'],
    ['{{#if (eq status)}}x{{/if}}', '1:6: eq needs 2 values'],
    ['{{date "soon"}}', '1:0: date needs a time, got "soon"'],
    ['{{#if status "firing"}}x{{/if}}', ' #if requires exactly one argument'],
    ['x\n{{status | upper}}', '2: a tag or block is invalid or not closed, near {{status | upper}}'],
    ['{{#if status}}{{/unless}}', "1:3: if doesn't match unless"],
    [
      '{{ .CommonLabels.alertname }}',
      '1: this is a Go template, but the receiver uses Handlebars, as in {{commonLabels.alertname}}, near {{ .CommonLabels.alertname }}',
    ],
  ])('%s: %s', (source, error) => expect(rendered(source)).toBe(`handlebars:${error}`));
});

describe('Values in Handlebars templates', () => {
  it.each([
    ['{{#each alerts}}{{labels}}{{/each}}', 'alertname=DiskFull, code=500'],
    ['{{alerts}} {{alerts.[0]}} {{alerts.length}}', 'Disk is full Disk is full 1'],
    ['{{join (pairs commonLabels) "; "}}', 'alertname=DiskFull; code=500'],
    ['{{#each alerts}}{{startsAt}}, {{duration}}{{endsAt}}{{/each}}', '2026-01-01 00:00:00 UTC, 1h'],
    [
      '{{#each alerts}}{{date startsAt "HH:mm"}} {{date startsAt "HH:mm z" "Europe/Berlin"}}{{/each}}',
      '00:00 01:00 CET',
    ],
    ['[{{#each alerts}}{{date endsAt}}{{duration endsAt}}{{/each}}]', '[]'],
    ['{{date "2026-07-01T12:00:00Z" "D.M."}}', '1.7.'],
    ['{{date "1782907200" "D.M.YYYY"}} {{date 1782907200000 "D.M.YYYY"}}', '1.7.2026 1.7.2026'],
    ['{{#each alerts}}{{json startsAt}} {{json duration}}{{/each}}', '"2026-01-01T00:00:00Z" "1h"'],
    ['{{duration (minus 90000 0)}} {{duration 0}} {{duration 622}}', '1m 30s 0s 622ms'],
    ['[{{resolved.[0].labels.x.y}}{{lookup commonLabels "none"}}{{count (lookup alerts 9)}}]', '[0]'],
    ['{{eq commonLabels.code 500}} {{gt commonLabels.code 499}}', 'true true'],
    ['{{#alerts}}{{name}}{{/alerts}}{{#resolved}}x{{else}}none{{/resolved}}', 'DiskFullnone'],
    ['{{#eq status "firing"}}a{{else}}b{{/eq}}{{#contains status "x"}}a{{else}}b{{/contains}}', 'ab'],
    ['{{#each alerts}}{{> row mark="!"}}{{/each}}', ' !'],
    ['{{> badge}} {{> badge color="red"}} {{#each alerts}}{{> badge}}{{/each}}', 'plain red plain'],
    ['{{> cell bold=true link="a"}} {{> cell bold=false link=""}}', '*<a> no link'],
    ['{{#with commonAnnotations}}{{link}}{{^link}}no link{{/link}}{{/with}} {{#bold}}a{{/bold}}', 'no link a'],
    ['{{replace "5 USD" "USD" "$& $$"}}', '5 $& $$'],
    ['?q={{urlEncode "a&b=(ü) #"}}', '?q=a%26b%3D%28%C3%BC%29%20%23'],
    ['{{groupKey}}', facts.notification.groupKey],
    ['{{#> none}}without the template{{/none}}', 'without the template'],
  ])('%s becomes %s', (source, text) => expect(rendered(source)).toBe(text));

  it.each([
    ['{{count alerts}}', 1],
    ['{{eq 1 1}}', true],
    ['{{commonLabels.code}}', '500'],
    ['00123', '00123'],
    ['disk: {{status}}', 'disk: firing'],
    ['[{{upper status}}] x', '[FIRING] x'],
    ['{{json status}}', 'firing'],
    ['{{json (take alerts 0)}}', []],
    ['{"a": [{{#each alerts}}{{json name}},{{/each}}] }', new Map([['a', ['DiskFull']]])],
  ])('%s in a payload is %j', (source, value) => {
    expect(templates.of(facts).value?.(source)).toEqual({ ok: true, value });
  });

  it.each([
    ['{{commonLabels.class}}', '["a"]'],
    ['{{#each alerts}}{{labels.class}}{{/each}}', '["a"]'],
    ['{{json commonLabels.class}}', '["a"]'],
    ['[{{json commonLabels.class}}]', ['["a"]']],
  ])('%s in a payload is the text of the label: %j', (source, value) => {
    const jsonLabel = [aNotifiedAlert({ labels: { class: '["a"]' } })];
    const own = new NotificationFacts(aNotification({ alerts: jsonLabel }), 'team', 'http://tocsin.test');
    expect(templates.of(own).value?.(source)).toEqual({ ok: true, value });
  });
});
