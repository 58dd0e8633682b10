import { FunctionFailure } from '@tocsin/go-template/value';
import { describe, expect, it } from 'vitest';
import type { Sample } from '../datasource/datasource';
import { Expansion, NO_QUERY_RESULTS, type TemplateQueryResult } from './expansion';
import { type RuleTemplate, RuleTemplates, findTemplateError } from './rule-template';

const labels = { __name__: 'up', instance: 'db-1.example.com:9100', job: 'node', empty: '', ['__proto__']: 'odd' };
const external = { labels: { cluster: 'eu' }, url: 'http://mon.example.com:9090/prom' };

const rule = { expr: 'vm_rows{"label"="bar"}<0', forMs: 300_000, intervalMs: 10_000 };

function expansion(queryResults: Readonly<Record<string, TemplateQueryResult>> = {}): Expansion {
  const known = new Map(Object.entries(queryResults));
  return new Expansion({
    alert: 'A',
    rule,
    isComplete: false,
    evaluationTimeMs: 1_643_114_203_128,
    external,
    queryResults: known,
    sampleCount: 1,
  });
}

const templateOf = (text: string): RuleTemplate => new RuleTemplates().of(text);

function expanded(text: string, value: Sample['value'] = 0.95, using = expansion()): string {
  const error = findTemplateError('A', text);
  if (error !== null) return `invalid: ${error}`;
  return using.expandAll([['text', templateOf(text)]], { labels, value }).texts['text'] ?? '';
}

describe('Expansion, with additions of vmalert,', () => {
  // The results are those of vmalert.
  it.each([
    ['{{ $expr|queryEscape }}', 'vm_rows%7B%22label%22%3D%22bar%22%7D%3C0'],
    ['{{ $expr|pathEscape }}', 'vm_rows%7B%22label%22=%22bar%22%7D%3C0'],
    ['{{ $expr|jsonEscape }}', '"vm_rows{\\"label\\"=\\"bar\\"}\\u003c0"'],
    ['{{ $expr|quotesEscape }}', 'vm_rows{\\"label\\"=\\"bar\\"}\\u003c0'],
    ['{{ .Expr|htmlEscape }}', 'vm_rows{&quot;label&quot;=&quot;bar&quot;}&lt;0'],
    ['{{ "a\\r\\nb" | crlfEscape }}', 'a\\r\\nb'],
    ['more than {{ .For }}, {{ $for }}, every {{ $interval }}', 'more than 5m0s, 5m0s, every 10s'],
    [
      '{{ $activeAt }} {{$activeAt.Format "2006/01/02 15:04:05"}}',
      '2022-01-25 12:36:43.128 +0000 UTC 2022/01/25 12:36:43',
    ],
    [
      '{{($activeAt.Add (parseDurationTime "1h")).Unix}} {{($activeAt.Add (parseDurationTime "-1h")).Unix}}',
      '1643117803 1643110603',
    ],
    ['{{ if eq $type "vlogs" }}logs{{ else }}{{ .Type }}{{ end }} {{ $isPartial }}', 'prometheus true'],
    ['{{ now | formatTime "2006-01-02T15:04:05Z07:00" }}', '2022-01-25T12:36:43Z'],
    ['{{ parseDurationTime "x" }}', expect.stringContaining('error calling parseDurationTime') as string],
  ])("expands vmalert's %s", (text, result) => {
    expect(expanded(text)).toEqual(result);
  });
});

const failed = (reason: string) =>
  `<error expanding template: error executing template __alert_A: template: __alert_A:1:${reason}>`;

describe('Expansion', () => {
  it.each([
    ['returns plain text', 'nothing to expand }}', 'nothing to expand }}'],
    ['has the labels of the sample', '{{ $labels.instance }}', 'db-1.example.com:9100'],
    ['has labels in dot form', '{{ .Labels.instance }}', 'db-1.example.com:9100'],
    ['has the metric name', '{{ $labels.__name__ }}', 'up'],
    ['expands missing labels to nothing', '<{{ $labels.nope }}{{ $labels.empty }}>', '<>'],
    ['has no inherited JavaScript properties', '<{{ $labels.constructor }}>', '<>'],
    ['has a label called __proto__', '{{ $labels.__proto__ }}', 'odd'],
    ['prints all labels', '{{ $externalLabels }} {{ len $labels }}', 'map[cluster:eu] 5'],
    ['has an external label', '{{ $externalLabels.cluster }}{{ .ExternalLabels.cluster }}', 'eueu'],
    ['has the external URL', '{{ $externalURL }} {{ .ExternalURL }}', `${external.url} ${external.url}`],
    ['has functions for the external URL', '{{ externalURL }} {{ pathPrefix }}', `${external.url} /prom`],
    ['prints <no value> for a missing key of `args`', '{{ (args 1).arg9 }}', '<no value>'],
    [
      'uses the evaluation time as now',
      '{{ now }} {{ now | toTime }}',
      '1.643114203128e+09 2022-01-25 12:36:43.128 +0000 UTC',
    ],
    ['trims white space', 'a  {{- $labels.job -}}\n b', 'anodeb'],
    ['supports define and template', '{{ define "x" }}<{{ . }}>{{ end }}{{ template "x" $labels.job }}', '<node>'],
    ['does not escape HTML', '{{ "<b>&" | safeHtml }}', '<b>&'],
    ['names the types of its data', '{{ printf "%T %T" $value $labels }}', 'float64 map[string]string'],
  ])('%s', (_, text, result) => {
    expect(expanded(text)).toBe(result);
  });

  // From Prometheus' documentation and tests.
  it.each<[string, number, string]>([
    ['{{ $value }}', 1_500_000, '1.5e+06'],
    ['{{ $value }}', 100_000, '100000'],
    ['{{ $value }}', 0.00001, '1e-05'],
    ['{{ $value }}', -0, '-0'],
    ['{{ $value }}', Number.NaN, 'NaN'],
    ['{{ $value }}', Infinity, '+Inf'],
    ['{{ humanize $value }}', 1_234_567, '1.235M'],
    ['{{ humanize $value }}', 0.12, '120m'],
    ['{{ humanize $value }}', 999.9999, '1000'],
    ['{{ humanize1024 $value }}', 1_048_576, '1Mi'],
    ['{{ humanizePercentage $value }}', 0.1234567, '12.35%'],
    ['{{ humanizePercentage $value }}', 1_234_567, '1.235e+08%'],
    ['{{ humanizeDuration $value }}', 899.99, '14m 59s'],
    ['{{ humanizeDuration $value }}', 86_400, '1d 0h 0m 0s'],
    ['{{ humanizeDuration $value }}', 1.2345, '1.234s'],
    ['{{ humanizeDuration $value }}', 0.0001, '100us'],
    ['{{ humanizeTimestamp $value }}', 1_643_114_203, '2022-01-25 12:36:43 +0000 UTC'],
    ['{{ ($value | toTime).Format "2006" }}', 1_643_114_203, '2022'],
    ['{{ toDuration $value }}', 90, '1m30s'],
    ['{{ parseDuration "2h10m15s" }}', 0, '7815'],
    ['{{ $labels.instance | stripPort | toUpper }}', 0, 'DB-1.EXAMPLE.COM'],
    ['{{ $labels.instance | stripDomain }}', 0, 'db-1:9100'],
    ['{{ "aa bB CC" | title }}', 0, 'Aa BB CC'],
    ['{{ graphLink "up == 0" }}', 0, '/graph?g0.expr=up+%3D%3D+0&g0.tab=0'],
    ['{{ tableLink "up" }}', 0, '/graph?g0.expr=up&g0.tab=1'],
    ['{{ urlQueryEscape "a b~c" }}', 0, 'a+b~c'],
    ['{{ reReplaceAll "(.*):.*" "${1}" $labels.instance }}', 0, 'db-1.example.com'],
    ['{{ if match "^db" $labels.instance }}yes{{ end }}', 0, 'yes'],
    ['{{ range $i, $x := args "a" "b" }}{{ $i }}={{ $x }};{{ end }}', 0, 'arg0=a;arg1=b;'],
    ['{{ printf "%.2f %q" $value $labels.job }}', 2, '2.00 "node"'],
  ])('expands %s with value %d like Prometheus', (text, value, result) => {
    expect(expanded(text, value)).toBe(result);
  });

  it.each([
    ['{{ $value }}', '{count:9.5, sum:1e+06, [-2,-1):1, [-0.5,0.5]:0.5, (1,2]:8}'],
    ['{{ .Value.Count }} {{ $value.Sum }}', '9.5 1e+06'],
    ['{{ humanize $value }}', expect.stringContaining("can't convert *histogram.FloatHistogram to float") as string],
  ])('expands %s of a native histogram like Prometheus', (text, result) => {
    const buckets = [
      { lower: -2, upper: -1, hasLower: true, hasUpper: false, count: 1 },
      { lower: -0.5, upper: 0.5, hasLower: true, hasUpper: true, count: 0.5 },
      { lower: 1, upper: 2, hasLower: false, hasUpper: true, count: 8 },
    ];
    expect(expanded(text, { count: 9.5, sum: 1e6, buckets })).toEqual(result);
  });

  it.each([
    [
      '{{ $labels.job | humanize }}',
      failed(
        '129: executing "__alert_A" at <humanize>: error calling humanize: strconv.ParseFloat: parsing "node": invalid syntax',
      ),
    ],
    [
      '{{ .Nope }}',
      failed(
        '115: executing "__alert_A" at <.Nope>: can\'t evaluate field Nope in type struct { Labels map[string]string; ExternalLabels map[string]string; ExternalURL string; Value interface {} }',
      ),
    ],
    [
      'a {{ reReplaceAll "(" "" "x" }} b',
      failed(
        '117: executing "__alert_A" at <reReplaceAll "(" "" "x">: error calling reReplaceAll: regexp: Compile(`(`): error parsing regexp: missing closing ): `(`',
      ),
    ],
    [
      '{{ humanizeTimestamp 1e300 }}',
      failed(
        '115: executing "__alert_A" at <humanizeTimestamp 1e300>: error calling humanizeTimestamp: 1e+300 cannot be represented as a nanoseconds timestamp since it overflows int64',
      ),
    ],
    ['{{ range 1000000000 }}{{ end }}', failed('121: executing "__alert_A" at <1000000000>: exceeded 200000 steps')],
  ])('returns the error instead of the text for %s', (text, result) => {
    expect(expanded(text)).toBe(result);
  });

  it.each([
    ['{{ $value', 'template: __alert_A:1: unclosed action'],
    ['{{ humanise $value }}', 'template: __alert_A:1: function "humanise" not defined'],
    ['\n\n{{ $labls.x }}', 'template: __alert_A:3: undefined variable "$labls"'],
    ['{{ if $value }}x', 'template: __alert_A:1: unexpected EOF'],
    ['{{ tmpl "x" . }}', 'template: __alert_A:1: function "tmpl" not defined'],
  ])('rejects %s with the error of Go', (text, error) => {
    expect(expanded(text)).toBe(`invalid: ${error}`);
  });
});

describe('Expansion with queries', () => {
  const up = [
    { labels: { __name__: 'up', instance: 'b' }, value: 1 },
    { labels: { __name__: 'up', instance: 'a' }, value: 0 },
  ];
  it('reports missing results, and uses them in the next round', () => {
    const text = '{{ range query "up" | sortByLabel "instance" }}{{ .Labels.instance }}={{ .Value }} {{ end }}';
    const first = expansion();
    expanded(text, 0, first);
    const second = expansion({ up });
    expect([[...first.pendingQueries], expanded(text, 0, second), [...second.pendingQueries]]).toEqual([
      ['up'],
      'a=0 b=1 ',
      [],
    ]);
  });

  it.each<[string, TemplateQueryResult, string]>([
    ['{{ with query "q" }}{{ . | first | value }}{{ else }}none{{ end }}', up, '1'],
    ['{{ with query "q" }}{{ . | first | value }}{{ else }}none{{ end }}', [], 'none'],
    ['{{ query "q" | first | label "instance" }}', up, 'b'],
    ['{{ query "q" | first | strvalue }}', [{ labels: { __value__: 'text' }, value: 1 }], 'text'],
    [
      '{{ query "q" | first }}',
      [],
      failed('127: executing "__alert_A" at <first>: error calling first: first() called on vector with no elements'),
    ],
    [
      '{{ query "q" }}',
      new FunctionFailure('datasource unavailable'),
      failed('115: executing "__alert_A" at <query "q">: error calling query: datasource unavailable'),
    ],
  ])('expands %s', (text, answer, result) => {
    expect(expanded(text, 0, expansion({ q: answer }))).toBe(result);
  });
});

describe('Expansion.isCacheable', () => {
  it('recognises texts that change with time', () => {
    const lasts = (text: string): boolean => {
      return expansion({ q: [] }).expandAll([['x', templateOf(text)]], { labels, value: 1 }).isCacheable;
    };
    expect(['{{ $value }}', '{{ $for }}', '{{ if false }}{{ now }}{{ end }}'].map(lasts)).toEqual([true, true, true]);
    expect(['{{ now }}', '{{ query "q" }}', '{{ $activeAt }}', '{{ $isPartial }}'].map(lasts)).toEqual([
      false,
      false,
      false,
      false,
    ]);
  });
});

describe('Expansion limits a template', () => {
  const context = {
    alert: 'A',
    rule,
    isComplete: false,
    evaluationTimeMs: 0,
    external,
    queryResults: NO_QUERY_RESULTS,
    sampleCount: 10_000,
  };
  it.each([
    ['loops', '{{ range 1000000000 }}{{ end }}', 'exceeded 200000 steps'],
    [
      'calls itself',
      '{{ define "x" }}{{ template "x" }}{{ template "x" }}{{ end }}{{ template "x" }}',
      'exceeded maximum template depth (200)',
    ],
    ['prints without end', '{{ range 100000 }}{{ printf "%90000d" 1 }}{{ end }}', 'exceeded 1000000 characters'],
  ])('that %s, and does not run it for every sample', (_, text, reason) => {
    const using = new Expansion(context);
    const templates = [['x', templateOf(text)]] as const;
    const before = process.cpuUsage();
    for (let sample = 0; sample < 10_000; sample++) {
      expect(using.expandAll(templates, { labels, value: sample }).texts['x']?.endsWith(`${reason}>`)).toBe(true);
    }
    expect(process.cpuUsage(before).user / 1_000).toBeLessThan(10_000);
  });

  it('for the failing sample only', () => {
    const using = new Expansion(context);
    const templates = [
      ['x', templateOf('{{ if eq $value 7.0 }}{{ range 1000000000 }}{{ end }}{{ end }}fine')],
    ] as const;
    const texts = Array.from({ length: 9 }, (_, value) => using.expandAll(templates, { labels, value }).texts['x']);
    expect(texts.map((text) => text === 'fine')).toEqual([true, true, true, true, true, true, true, false, true]);
  });

  it('also by the steps for all samples', () => {
    const using = new Expansion(context);
    const templates = [['x', templateOf('{{ range 150000 }}{{ end }}')]] as const;
    const texts = Array.from({ length: 10_000 }, () => using.expandAll(templates, { labels, value: 1 }).texts['x']);
    expect([texts[0], texts.at(-1)]).toEqual([
      '',
      '<error expanding template: error executing template __alert_A: exceeded 5000000 steps for all samples>',
    ]);
  });
});

describe('RuleTemplates', () => {
  it('returns the same template for the same text, and errors name the current rule', () => {
    const templates = new RuleTemplates();
    const text =
      '{{ define "x" }}{{ humanize "b" }}{{ end }}{{ if eq $value 1.0 }}{{ template "x" }}{{ end }}{{ humanize "a" }}';
    expect(templates.of(text)).toBe(templates.of(text));
    const failure = (alert: string, value: Sample['value']): string | null => {
      const using = new Expansion({
        alert,
        rule,
        isComplete: false,
        evaluationTimeMs: 0,
        external,
        queryResults: NO_QUERY_RESULTS,
        sampleCount: 1,
      });
      using.expandAll([['x', templates.of(text)]], { labels, value });
      return using.failure?.replace(/: error calling .*/, '') ?? null;
    };
    const name = '__alert_$& "B"';
    expect([failure('A', 0), failure('$& "B"', 0), failure('$& "B"', 1)]).toEqual([
      'error executing template __alert_A: template: __alert_A:1:207: executing "__alert_A" at <humanize "a">',
      `error executing template ${name}: template: ${name}:1:207: executing "__alert_$& \\"B\\"" at <humanize "a">`,
      `error executing template ${name}: template: ${name}:1:131: executing "x" at <humanize "b">`,
    ]);
  });
});
