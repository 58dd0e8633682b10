// cspell:ignore comon Uper Upperr
import { describe, expect, it } from 'vitest';
import { aNotification } from '../integration.contract';
import { GoTemplates } from './go-templates';
import { HbsTemplates } from './handlebars/hbs-templates';
import { NotificationFacts } from './notification-facts';
import { suggestFunctionFix, redactTemplateError, templateSyntaxError } from './template-errors';

describe('templateSyntaxError', () => {
  it.each([
    ['', null],
    ['http://a.test/', null],
    ['{{ .A }}/{{ .B }}', null],
    ['}} {{ .A }}', null],
    ['{{ .A }', 'template: :1: unexpected "}" in operand'],
    ['{{ .A }}\n\n{{ .B', 'template: :3: unclosed action'],
    ['{{ .A | toUpper }}', 'template: :1: function "toUpper" not defined'],
    ['{{ .A | printf "%s" }}', null],
  ])('returns for %j: %j', (text, error) => {
    expect(templateSyntaxError(text)).toBe(error);
  });
});

describe('redactTemplateError', () => {
  const run = new GoTemplates(() => 0).of(new NotificationFacts(aNotification(), 'team', ''));

  it.each([
    ['http://a.test/{{ .A', 'template: :1: unclosed action'],
    ['http://a.test/{{ canary }}', 'template: :1: function <secret> not defined'],
    ['http://a.test/{{ .A | canaryTitle }}', 'template: :1: function <secret> not defined'],
    ['{{ 1canary }}', 'template: :1: bad number syntax: <secret>'],
    ['{{ template canary }}', 'template: :1: unexpected <secret> in template clause'],
    ['{{ $canary }}', 'template: :1: undefined variable <secret>'],
    ['{{ .canary }}', "template: :1:3: can't evaluate field <secret> in type *template.Data"],
    ['{{ template "canary" }}', 'template: :1:12: template <secret> not defined'],
    [
      '{{ index .Alerts "canary>: <" }}',
      'template: :1:3: error calling index: cannot index slice/array with type string',
    ],
  ])('redacts the error of %j: %s', (source, redacted) => {
    const rendered = run.text(source);
    expect(redactTemplateError(rendered.ok ? '' : rendered.error)).toBe(redacted);
  });

  it('shows names of functions', () => {
    expect(redactTemplateError(templateSyntaxError('canary/{{ .A | toUpper }}') ?? '')).toBe(
      'template: :1: function "toUpper" not defined',
    );
  });

  it.each([
    ['canary/{{toUpper status}}', 'handlebars:1:7: there is no helper "toUpper"; did you mean "upper"?'],
    ['canary/{{canary}}', 'handlebars:1:9: there is no <secret>'],
    ['canary/{{comonLabels.x}}', 'handlebars:1:9: there is no <secret>; did you mean "commonLabels"?'],
    [
      'canary/{{ .CommonLabels.canary }}',
      'handlebars:1: this is a Go template, but the receiver uses Handlebars, as in {{commonLabels.alertname}}',
    ],
    ['canary {{#if status}}', '<secret>'],
    ['canary {{status', '<secret>'],
  ])('redacts the error of the Handlebars template %j: %s', (source, redacted) => {
    const facts = new NotificationFacts(aNotification(), 'team', '');
    const rendered = new HbsTemplates([], () => 0).of(facts).text(source);
    expect(redactTemplateError(rendered.ok ? '' : rendered.error)).toBe(redacted);
  });
});

describe('suggestFunctionFix', () => {
  it.each([
    ['template: :1: unclosed action', ''],
    [
      'template: :1: function "toUpper" not defined',
      ': URLs of webhooks can only use it in a template of a file, called by {{ template "NAME" . }}',
    ],
    ['template: :1: function "toUper" not defined', ', did you mean "toUpper"?'],
    [
      'template: :1: function "team" not defined',
      ': for a label, write .CommonLabels.team; templates of Ansible or Helm must be rendered before',
    ],
    [
      'template: :1: function <secret> not defined',
      ': for a label, write .CommonLabels.NAME; templates of Ansible or Helm must be rendered before',
    ],
  ])('for %j is %j', (error, advice) => expect(suggestFunctionFix(error)).toBe(advice));
});
