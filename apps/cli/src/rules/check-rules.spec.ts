import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { tocsin } from '../testing/fake-server';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'check-rules-'));
});

afterEach(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
}

function rules(...texts: readonly string[]): string {
  return `groups:\n- name: g\n  rules:\n${texts.map((text) => `  - {${text}}\n`).join('')}`;
}

describe('tocsin check rules', () => {
  it.each(['', 'groups: []', 'apiVersion: v1\nkind: Service'])(
    'fails for %j, unless another file has rules',
    async (text) => {
      const file = write('none.yml', text);
      const result = await tocsin('check', 'rules', file);
      expect(result).toMatchObject({ code: 1, err: expect.stringContaining('found no rules to check') });
      expect(await tocsin('check', 'rules', file, write('r.yml', rules('alert: A, expr: up')))).toMatchObject({
        code: 0,
      });
    },
  );

  it('fails if it cannot ask the datasource for unknown series', async () => {
    const flags = ['--lint=unknown-series', '--datasource.url=http://127.0.0.1:1'];
    const result = await tocsin('check', 'rules', write('r.yml', rules('alert: A, expr: up')), ...flags);
    expect(result).toMatchObject({ code: 1, err: expect.stringContaining('cannot check series for up') });
  });

  it('reports duplicate rules as promtool does, and fails only with --lint-fatal', async () => {
    const file = write('r.yml', rules('alert: A, expr: up, labels: {a: b}', 'alert: A, expr: up == 0, labels: {a: b}'));
    const err =
      '  FAILED:\nlint error 1 duplicate rule(s) found.\nMetric: A\nLabel(s):\n\ta: b\nMight cause inconsistency while recording expressions\n';
    expect(await tocsin('check', 'rules', file)).toEqual({ code: 0, out: `Checking ${file}\n\n`, err });
    expect(await tocsin('check', 'rules', '--lint-fatal', file)).toMatchObject({ code: 3, err });
    expect(await tocsin('check', 'rules', '--lint=none', '--lint-fatal', file)).toMatchObject({ code: 0, err: '' });
  });

  it.each([
    ['missing-for', 'alert: A, expr: up', 'has no `for`: it fires with the first result'],
    ['missing-severity', 'alert: A, expr: up', 'has no label `severity`'],
    [
      'value-in-label',
      'alert: A, expr: up, labels: {now: "{{ $value }}"}',
      'label "now" contains the value, so each new value is a new alert: use an annotation',
    ],
    ['result-type', 'record: a, expr: "up[5m]"', 'returns a range vector: its evaluation always fails'],
    [
      'result-type',
      'alert: A, expr: (up == bool 0)',
      'always fires: a comparison with `bool` returns 0 or 1, and both are results',
    ],
  ])('finds %s with --lint', async (lint, rule, message) => {
    const file = write('r.yml', rules(rule));
    const name = /: (\w+)/.exec(rule)?.[1] ?? '';
    const line = `lint error ${file}: 4:5: group "g", rule 1, "${name}": ${message} (${lint})`;
    expect(await tocsin('check', 'rules', `--lint=${lint}`, file)).toMatchObject({
      code: 0,
      err: `  FAILED:\n${line}\n`,
    });
    const good = write(
      'good.yml',
      rules('alert: A, expr: up == 0, for: 0m, labels: {severity: "{{ if gt $value 1.0 }}a{{ end }}"}'),
    );
    expect(await tocsin('check', 'rules', '--lint=all', good)).toMatchObject({ code: 0, err: '' });
  });

  it.each([
    'alert: A, expr: up == 0, labels: {now: "{{ $value }}"}',
    'alert: A, expr: up == 0, labels: {now: "{{ printf `%.0f` $value }}"}',
    'alert: A, expr: up == 0, labels: {now: "{{ humanize .Value }}"}',
    'record: a, expr: "up[5m]"',
  ])('always warns about %s', async (rule) => {
    const { code, out, err } = await tocsin('check', 'rules', '--lint-fatal', write('r.yml', rules(rule)));
    expect([code, out]).toEqual([0, expect.stringContaining('SUCCESS: 1 rules found')]);
    expect(err).toMatch(/^WARNING: .*r\.yml: 4:5: group "g", rule 1, .* \((?:value-in-label|result-type)\)\n$/);
  });

  it('warns about a rule that looks back further than metrics are kept, if it knows that the built-in source keeps them', async () => {
    const file = write(
      'r.yml',
      rules('alert: A, expr: "rate(a[1h] offset 1w) == 0"', 'record: a, expr: "rate(b[1d])"'),
    );
    const config = write('prometheus.yml', 'rule_files: [r.yml]');
    const warning = (kept: string) =>
      `WARNING: ${file}: 4:5: group "g", rule 1, "A": looks back 7d1h, but the built-in metrics store keeps samples for ${kept}: increase --metrics.retention, or use --datasource.url (beyond-retention)\n`;
    for (const flags of [[], ['--lint=beyond-retention', '--lint-fatal']])
      expect(await tocsin('check', 'rules', ...flags, file)).toMatchObject({ code: 0, err: '' });
    expect(await tocsin('check', 'config', config)).toMatchObject({ code: 0, err: warning('1d') });
    expect((await tocsin('check', 'rules', '--metrics.retention=7d', file)).err).toBe(warning('1w'));
    expect((await tocsin('check', 'rules', '--metrics.retention=15d', file)).err).toBe('');
    const elsewhere = ['--metrics.retention=7d', '--datasource.url=http://localhost:9090'];
    expect((await tocsin('check', 'rules', ...elsewhere, file)).err).toBe('');
  });

  it.each([
    '{{ if gt $value 90.0 }}critical{{ else }}warning{{ end }}',
    '{{ gt $value 90.0 }}',
    '{{ $labels.value }}',
    '{{ $x := $value }}{{ if $x }}a{{ end }}',
  ])('accepts the label %s', async (label) => {
    const file = write('r.yml', rules(`alert: A, expr: up == 0, labels: {a: "${label}"}`));
    expect(await tocsin('check', 'rules', file)).toMatchObject({ code: 0, err: '' });
  });

  it('warns about a rule on native histograms, if it knows that the built-in source evaluates it', async () => {
    const file = write('r.yml', rules('alert: A, expr: histogram_count(x) < 1'));
    expect((await tocsin('check', 'rules', file)).err).toBe('');
    expect((await tocsin('check', 'rules', '--metrics.retention=1d', file)).err).toMatch(
      /"A": never has a result: .*\(histograms\)\n$/,
    );
  });

  it.each(['uid: a, title: A, condition: C, data: [{refId: A}]', 'for: 5m, grafana_alert: {title: A}'])(
    'says in one error what to write instead of a rule of Grafana: %s',
    async (rule) => {
      const file = write('r.yml', `apiVersion: 1\ngroups: [{orgId: 1, name: g, folder: f, rules: [{${rule}}]}]`);
      const { code, err } = await tocsin('check', 'rules', file);
      expect([code, err]).toEqual([
        1,
        expect.stringMatching(/^ {2}FAILED:\n.* Grafana's own format.* write `alert` .*\n$/),
      ]);
    },
  );

  it('accepts an alert for tests that always fires', async () => {
    const file = write('r.yml', rules('alert: A, expr: 1 < bool 2'));
    expect(await tocsin('check', 'rules', file)).toMatchObject({ code: 0, err: '' });
  });

  it('finds duplicates in two files', async () => {
    const files = ['a.yml', 'b.yml'].map((name) => write(name, rules('alert: A, expr: up')));
    const { err } = await tocsin('check', 'rules', '--lint=duplicates-across-files', ...files);
    expect(err).toContain(`${files[1]}: 4:5: group "g", rule 1, "A": has the name and labels of ${files[0]}: 4:5`);
  });

  it('finds series that neither the datasource nor a rule has', async () => {
    const queries: string[] = [];
    const peer = await HttpPeer.start((request, response) => {
      const query = new URLSearchParams(request.body).get('query') ?? '';
      queries.push(query);
      const result = query.includes('known') ? [{ metric: {}, value: [0, '1'] }] : [];
      response.end(JSON.stringify({ status: 'success', data: { resultType: 'vector', result } }));
    });
    const file = write('r.yml', rules('record: own, expr: known offset 1d', `alert: A, expr: 'own + typo{a="b"} > 0'`));
    const { code, err } = await tocsin(
      'check',
      'rules',
      '--lint=unknown-series',
      `--datasource.url=${peer.origin()}`,
      file,
    );
    await peer.stop();
    expect(queries).toEqual(['count(last_over_time(known[1h]))', 'count(last_over_time(typo{a="b"}[1h]))']);
    expect([code, err]).toEqual([
      0,
      `All files\n  FAILED:\nlint error ${file}: 5:5: group "g", rule 2, "A": no series for typo{a="b"} in the last hour (unknown-series)\n`,
    ]);
  });

  it('accepts any expression with --rule.language=any', async () => {
    const file = write('r.yml', rules('record: a, expr: "sum(a) keep_metric_names"'));
    expect((await tocsin('check', 'rules', file)).code).toBe(1);
    expect((await tocsin('check', 'rules', '--rule.language=any', file)).code).toBe(0);
  });

  it('accepts unknown fields with --ignore-unknown-fields', async () => {
    const file = write('r.yml', rules('record: a, expr: up, owner: me'));
    expect((await tocsin('check', 'rules', file)).err).toContain('unknown field "owner"');
    expect((await tocsin('check', 'rules', '--ignore-unknown-fields', file)).code).toBe(0);
  });
});

describe('tocsin check config', () => {
  it('checks a prometheus.yml and its rule files', async () => {
    write('good.yml', rules('alert: A, expr: up'));
    const file = write(
      'prometheus.yml',
      'rule_files: ["*d.yml"]\nalerting:\n  alertmanagers:\n  - kubernetes_sd_configs: [{role: pod}]\n',
    );
    const { code, out, err } = await tocsin('check', 'config', file);
    expect([code, out]).toEqual([
      0,
      `Checking ${file}\n  SUCCESS: 1 rule files found\n SUCCESS: ${file} is valid prometheus config file syntax\n\nChecking ${join(folder, 'good.yml')}\n  SUCCESS: 1 rules found\n\n`,
    ]);
    expect(err).toMatch(/^ {2}WARNING: .*prometheus\.yml:4:28: kubernetes_sd_configs is not supported yet/);
  });

  it('warns about patterns that match no file, and placeholders', async () => {
    write('good.yml', rules('alert: A, expr: up'));
    const file = write(
      'prometheus.yml',
      `rule_files: [good.yml, 'rules/*.yml', '*.rules']
alerting: {alertmanagers: [{file_sd_configs: [{files: [targets/*.json]}]}]}
remote_write: [{url: 'http://a.example/', basic_auth: {username: a, password: changeme}}]
`,
    );
    const { code, err } = await tocsin('check', 'config', file);
    const warnings = err.replaceAll(`${folder}/`, '').split('\n');
    expect([code, warnings]).toEqual([
      0,
      [
        '  WARNING: prometheus.yml:1:24: no file matches "rules/*.yml": there is no directory "rules"',
        '  WARNING: prometheus.yml:2:56: no file matches "targets/*.json": there is no directory "targets"',
        '  WARNING: prometheus.yml:3:79: "password" is a placeholder: write the real value',
        '',
      ],
    ]);
  });

  it.each([
    ['a missing rule file', 'rule_files: [gone.yml]', /"\S*gone\.yml" does not point to an existing file/],
    [
      'a missing password file',
      'alerting: {alertmanagers: [{static_configs: [{targets: [b]}], basic_auth: {username: a, password_file: gone}}]}',
      /gone: no such file/,
    ],
    [
      'an invalid value',
      'rule_files: []\nglobal: {evaluation_interval: x}',
      /prometheus\.yml:2:31: not a valid duration string/,
    ],
  ])('finds %s', async (_, text, problem) => {
    const { code, err } = await tocsin('check', 'config', write('prometheus.yml', text));
    expect(code).toBe(1);
    expect(err).toMatch(problem);
  });
});
