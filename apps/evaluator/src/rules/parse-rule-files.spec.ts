import { describe, expect, it } from 'vitest';
import { parseRuleFile, splitGroups } from './parse-rule-files';
import type { RuleGroup } from './rule-group';

const options = {
  defaults: { intervalMs: 60_000, queryOffsetMs: 5_000 },
  nameMode: 'utf8',
  language: 'promql',
} as const;

function groupsOf(text: string): readonly RuleGroup[] {
  const parsed = parseRuleFile('rules.yml', text, options);
  if (!parsed.ok) throw new Error(parsed.errors.join('\n'));
  return parsed.groups;
}

function errorsOf(text: string): readonly string[] {
  const parsed = parseRuleFile('rules.yml', text, options);
  return parsed.ok ? [] : parsed.errors;
}

describe('parseRuleFile', () => {
  it.each([
    [undefined, true],
    ['prometheus', false],
  ])('with the language logsql, accepts LogsQL in a group of type %s: %s', (type, ok) => {
    const text = JSON.stringify({ groups: [{ name: 'a', type, rules: [{ alert: 'A', expr: '* | count()' }] }] });
    expect(parseRuleFile('rules.yml', text, { ...options, language: 'logsql' })).toMatchObject({ ok });
  });

  it('reads recording rules, and settings of vmalert and Tocsin', () => {
    const [group] = groupsOf(`
groups:
- name: sums
  interval: 1m
  eval_offset: -10s
  concurrency: 4
  params: {nocache: ['1'], extra: [a, b]}
  headers: ['X-Scope-OrgID: me']
  debug: true
  on_error: resolve
  labels: {team: storage}
  rules:
  - {record: 'disk:sum', expr: sum(disk), labels: {a: '{{ x'}, debug: false}
  - {alert: Full, expr: disk, on_no_data: alert}
`);
    expect(group).toMatchObject({
      evalOffsetMs: 50_000,
      concurrency: 4,
      queryExtras: {
        params: [
          ['nocache', '1'],
          ['extra', 'a'],
          ['extra', 'b'],
        ],
      },
      rules: [
        {
          kind: 'recording',
          name: 'disk:sum',
          expr: 'sum(disk)',
          labels: { team: 'storage', a: '{{ x' },
          debug: false,
        },
        {
          kind: 'alerting',
          name: 'Full',
          debug: true,
          missingData: { onNoData: 'alert', onError: 'resolve', onPartial: 'keep' },
        },
      ],
    });
    expect(group?.queryExtras.headers.map(([name, value]) => [name, value.reveal()])).toEqual([
      ['X-Scope-OrgID', 'me'],
    ]);
  });

  it.each([
    ['an empty file', ''],
    ['a comment', '# nothing yet\n'],
    ['a list without groups', 'groups: []'],
    ['a null list', 'groups:'],
  ])('accepts %s', (_, text) => {
    expect(groupsOf(text)).toEqual([]);
  });

  it('reads groups with their rules in order', () => {
    const [group] = groupsOf(`
groups:
- name: disks
  interval: 15s
  query_offset: 0s
  limit: 3
  labels: {team: storage, severity: page}
  rules:
  - alert: DiskFull
    expr: |
      disk_free == 0
    for: 1m30s
    keep_firing_for: 5m
    labels: {severity: 'critical'}
    annotations: {summary: 'disk {{ $labels.disk }}', id: 7}
  - alert: DiskSlow
    expr: disk_slow
`);
    expect(group).toMatchObject({
      file: 'rules.yml',
      name: 'disks',
      intervalMs: 15_000,
      queryOffsetMs: 0,
      limit: 3,
      rules: [
        {
          name: 'DiskFull',
          expr: 'disk_free == 0',
          forMs: 90_000,
          keepFiringForMs: 300_000,
          labels: { team: 'storage', severity: 'critical' },
          annotations: { summary: 'disk {{ $labels.disk }}', id: '7' },
        },
        {
          name: 'DiskSlow',
          expr: 'disk_slow',
          forMs: 0,
          keepFiringForMs: 0,
          labels: { team: 'storage', severity: 'page' },
          annotations: {},
        },
      ],
    });
  });

  it.each([
    ['without an interval', '', 60_000],
    ['with a zero interval', 'interval: 0s', 60_000],
    ['with an interval', 'interval: 2m', 120_000],
  ])('sets the interval of a group %s', (_, field, intervalMs) => {
    expect(groupsOf(`groups:\n- name: g\n  ${field}\n`)[0]).toMatchObject({ intervalMs, queryOffsetMs: 5_000 });
  });

  it('treats a negative limit as unlimited', () => {
    expect(groupsOf('groups: [{name: g, limit: -1}]')[0]?.limit).toBe(0);
  });

  it('supports anchors and merge keys', () => {
    const [group] = groupsOf(`
groups:
- name: g
  rules:
  - &base {alert: A, expr: up, labels: &labels {severity: page}}
  - {<<: *base, alert: B, labels: {<<: *labels, team: x}}
`);
    expect(group?.rules.map(({ name, expr, labels }) => [name, expr, labels])).toEqual([
      ['A', 'up', { severity: 'page' }],
      ['B', 'up', { team: 'x', severity: 'page' }],
    ]);
  });
});

describe('parseRuleFile, for an invalid file,', () => {
  const rule = (fields: string): string => `groups:\n- name: g\n  rules:\n  - {${fields}}\n`;
  it.each([
    ['a group without name', 'groups:\n- name: ""\n', ['2:3: Groupname must not be empty']],
    ['a repeated group', 'groups:\n- name: a\n- name: a\n', ['3:3: groupname: "a" is repeated in the same file']],
    [
      'an unknown key',
      'groups:\n- name: a\n  intervall: 5s\n',
      ['3:3: unknown field "intervall", did you mean "interval"?'],
    ],
    ['a repeated key', 'groups:\n- name: a\n  name: b\n', ['3:3: "name" is already set in line 2']],
    [
      'a bad duration',
      rule('alert: A, expr: up, for: 5'),
      ['4:31: not a valid duration string: "5", write 5s for seconds'],
    ],
    [
      'neither alert nor record',
      rule('expr: up'),
      [`4:5: group "g", rule 1, "": one of 'record' or 'alert' must be set`],
    ],
    ['no expression', rule('alert: A'), [`4:5: group "g", rule 1, "A": field 'expr' must be set in rule`]],
    [
      'an empty expression',
      rule('alert: A, expr: " "'),
      [`4:22: group "g", rule 1, "A": could not parse expression: 1:1: parse error: no expression found in input`],
    ],
    [
      'the metric name as label',
      rule('alert: A, expr: up, labels: {__name__: x}'),
      ['4:45: group "g", rule 1, "A": invalid label name: __name__'],
    ],
    [
      'an annotation without name',
      rule('alert: A, expr: up, annotations: {"": x}'),
      ['4:44: group "g", rule 1, "A": invalid annotation name: '],
    ],
    ['a bad group label', 'groups:\n- name: g\n  labels: {"": x}\n', ['3:16: invalid label name: ']],
  ])('reports %s with its position', (_, text, errors) => {
    expect(errorsOf(text)).toEqual(errors.map((error) => `rules.yml: ${error}`));
  });

  it('reports both positions of alert and record in one rule', () => {
    const [error] = errorsOf('groups:\n- name: g\n  rules:\n  - record: r\n    alert: A\n    expr: up\n');
    const message = "only one of 'record' and 'alert' must be set";
    expect(error).toBe(`rules.yml: 4:13: 5:12: group "g", rule 1, "A": ${message}`);
  });

  it.each([
    ['label', 'labels: {x: "{{ humanise $value }}"}', 38],
    ['annotation', 'annotations: {x: "{{ humanise $value }}"}', 43],
  ])('reports an invalid template in a %s', (kind, fields, column) => {
    const why = 'template: __alert_A:1: function "humanise" not defined';
    expect(errorsOf(rule(`alert: A, expr: up, ${fields}`))).toEqual([
      `rules.yml: 4:${column}: group "g", rule 1, "A": ${kind} "x": ${why}`,
    ]);
  });

  it('reports an invalid template in a group label, if the group has alerting rules', () => {
    const group = (rules: string) => errorsOf(`groups: [{name: g, labels: {x: "{{ $valu }}"}, rules: [${rules}]}]`);
    expect(group('{alert: A, expr: up}, {alert: B, expr: up}')).toEqual([
      'rules.yml: 1:32: label "x": template: __alert_A:1: undefined variable "$valu"',
    ]);
    expect(group('')).toEqual([]);
    expect(group('{record: r, expr: up}')).toEqual([]);
  });

  it('reports settings that recording rules cannot have', () => {
    const errors = errorsOf(rule('record: "a{b}", expr: up, for: 1m, keep_firing_for: 1m, annotations: {x: y}'));
    expect(errors.map((error) => error.replace(/^.*"a\{b\}": /, ''))).toEqual([
      'braces present in the recording rule name; should it be in expr?: a{b}',
      "invalid field 'for' in recording rule",
      "invalid field 'keep_firing_for' in recording rule",
      "invalid field 'annotations' in recording rule",
    ]);
  });

  it('reports all errors', () => {
    const errors = errorsOf(`
groups:
- name: a
  rules:
  - {alert: A}
  - {expr: up}
- name: a
`);
    expect(errors).toHaveLength(3);
  });

  it('reports YAML errors with their position', () => {
    expect(errorsOf('groups:\n- name: "a\n')[0]).toMatch(/^rules\.yml: \d+:\d+: /);
  });
});

describe('parseRuleFile, with nameMode classic,', () => {
  it('accepts only label names of the legacy scheme', () => {
    const text = 'groups: [{name: g, rules: [{alert: A, expr: up, labels: {a-b: x}}]}]';
    expect(parseRuleFile('rules.yml', text, options).ok).toBe(true);
    const legacy = parseRuleFile('rules.yml', text, { ...options, nameMode: 'classic' });
    expect(legacy).toMatchObject({ ok: false, errors: [expect.stringContaining('invalid label name: a-b')] });
  });
});

describe('splitGroups', () => {
  it.each([
    ['groups:\n- name: a\n  rules: []\n- name: b\n', ['groups:\n- name: a\n  rules: []\n', 'groups:\n- name: b\n\n']],
    [
      '# Ours\n\ngroups:\n  # First\n  - name: a\n    rules:\n      - alert: A\n  - name: b',
      ['groups:\n  - name: a\n    rules:\n      - alert: A\n', 'groups:\n  - name: b\n'],
    ],
    ['groups:\n- name: a\nnamespace: x\n', ['groups:\n- name: a\nnamespace: x\n\n']],
  ])('splits %j', (text, parts) => {
    expect(splitGroups(text)).toEqual(parts);
  });

  it.each([
    'groups: [{name: a}]',
    'namespace: x\ngroups:\n- name: a',
    'groups:\n- name: a\n---\ngroups:\n- name: b',
    '',
  ])('does not split %j', (text) => {
    expect(splitGroups(text)).toBeNull();
  });
});
