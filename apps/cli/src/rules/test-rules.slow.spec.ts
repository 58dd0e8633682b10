import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { tocsin } from '../testing/fake-server';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-test-rules-'));
  write(
    'rules.yml',
    `
groups:
  - name: g
    rules:
      - {alert: Down, expr: up == 0, annotations: {summary: '{{ $labels.job }} is down'}}
`,
  );
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

const example = (name: string) => fileURLToPath(new URL(`../../../../examples/${name}`, import.meta.url));
const exampleFile = example('testing/rules_test.yml');

/** A test that expects `Down` to fire for one job, while the job `a` is down. */
const test = (name: string, job: string) => `
  - name: ${name}
    input_series: [{series: 'up{job="a"}', values: 0x5}]
    alert_rule_test:
      - eval_time: 1m
        alertname: Down
        exp_alerts: [{exp_labels: {job: ${job}}, exp_annotations: {summary: ${job} is down}}]
`;

const fileWith = (...tests: string[]) => `rule_files: [rules.yml]\ntests:${tests.join('')}`;

describe('tocsin test rules', () => {
  it.each([exampleFile, example('monitoring/rules_test.yml'), example('metrics/rules_test.yml')])(
    'passes %s',
    async (file) => {
      const out = `Unit Testing:  ${file}\n  SUCCESS\n\n`;
      expect(await tocsin('test', 'rules', file)).toEqual({ code: 0, out, err: '' });
    },
  );

  it('skips rules on logs with a warning, and fails a test of one', async () => {
    write('logs.yml', 'groups: [{name: logs, type: vlogs, rules: [{alert: Errors, expr: error | count()}]}]');
    const run = (tests: string) =>
      tocsin('test', 'rules', write('test.yml', `rule_files: [rules.yml, logs.yml]\ntests:${tests}`));
    expect(await run(test('other', 'a'))).toMatchObject({ code: 0, err: expect.stringContaining('logs is skipped') });
    const ofLogs = await run(' [{alert_rule_test: [{eval_time: 1m, alertname: Errors, exp_alerts: []}]}]');
    expect(ofLogs).toMatchObject({
      code: 1,
      err: expect.stringContaining('cannot test Errors: rule tests run only PromQL'),
    });
  });

  it('has the output and exit code of promtool for a failure', async () => {
    const file = write('test.yml', fileWith(test('right', 'a'), test('wrong', 'b')));
    const { code, out, err } = await tocsin('test', 'rules', file, exampleFile);
    expect(code).toBe(1);
    expect(out).toBe(`Unit Testing:  ${file}\n\n\nUnit Testing:  ${exampleFile}\n  SUCCESS\n\n`);
    expect(err.split('\n').slice(0, 12)).toEqual([
      '  FAILED:',
      '    name: wrong,',
      '    alertname: Down, time: 1m, ',
      '        exp:[',
      '            0:',
      '              Labels:{alertname="Down", job="b"}',
      '              Annotations:{summary="b is down"}',
      '            ], ',
      '        got:[',
      '            0:',
      '              Labels:{alertname="Down", job="a"}',
      '              Annotations:{summary="a is down"}',
    ]);
  });

  it('runs only tests whose name matches --run', async () => {
    const file = write('test.yml', fileWith(test('right', 'a'), test('wrong', 'b')));
    expect((await tocsin('test', 'rules', '--run=rig', '--run=x', file)).code).toBe(0);
    expect((await tocsin('test', 'rules', '--run=ong$', file)).code).toBe(1);
    expect(await tocsin('test', 'rules', '--run=x', file)).toMatchObject({
      code: 1,
      err: 'tocsin: error: no test matches --run\n',
    });
    expect((await tocsin('test', 'rules', '--run=(', file)).err).toContain('--run: error parsing regexp');
  });

  it('writes JUnit XML', async () => {
    const file = write('test.yml', fileWith(test('right', 'a'), test('wrong', 'b')));
    const bad = write('bad.yml', 'rule_file: []');
    const junit = join(folder, 'junit.xml');
    await tocsin('test', 'rules', '--diff', `--junit=${junit}`, file, bad);
    const xml = readFileSync(junit, 'utf8').replace(/ timestamp="[^"]+"/g, '');
    expect(xml).toContain(`<testsuite name="${file}" tests="2" failures="1" errors="0" skipped="0">`);
    expect(xml).toContain('<testcase name="right"></testcase><testcase name="wrong"><failure>    name: wrong,');
    expect(xml).not.toContain('\x1b');
    expect(xml).toContain(`<testsuite name="${bad}" tests="1" failures="0" errors="1" skipped="0">`);
  });

  it('shows all series with --debug', async () => {
    const { err } = await tocsin('test', 'rules', '--debug', write('test.yml', fileWith(test('right', 'a'))));
    expect(err).toContain('DEBUG: Starting test right\n');
    expect(err).toContain('\nup{job="a"} =>\n0 @[0]\n0 @[60000]\n');
    expect(err).toContain('\nALERTS{alertname="Down", alertstate="firing", job="a"} =>\n1 @[0]\n');
  });

  it('shows one coloured text with --diff', async () => {
    const { err } = await tocsin('test', 'rules', '--diff', write('test.yml', fileWith(test('wrong', 'b'))));
    expect(err).toContain('        diff: [\n');
    expect(err).toContain('"job": \x1b[0;33m"b" => "a"\x1b[0m\n');
  });

  it('accepts unknown fields of rule files only with --ignore-unknown-fields', async () => {
    write('rules.yml', 'groups: [{name: g, owner: me}]');
    const file = write('test.yml', 'rule_files: [rules.yml]\ntests: [{promql_expr_test: [{expr: up}]}]');
    expect((await tocsin('test', 'rules', file)).err).toContain('unknown field "owner"');
    expect((await tocsin('test', 'rules', '--ignore-unknown-fields', file)).code).toBe(0);
  });

  it('evaluates experimental PromQL with --rule.language=experimental', async () => {
    write('rules.yml', 'groups: [{name: g, rules: [{record: one, expr: "limitk(1, up)"}]}]');
    const expressions = "promql_expr_test: [{expr: 'count(limitk(5, one))', exp_samples: [{labels: '{}', value: 1}]}]";
    const series = `input_series: [{series: 'up{job="a"}', values: 1}, {series: 'up{job="b"}', values: 1}]`;
    const file = write('test.yml', `rule_files: [rules.yml]\ntests: [{${series}, ${expressions}}]`);
    expect((await tocsin('test', 'rules', file)).err).toContain('In Tocsin, use --rule.language=experimental');
    expect(await tocsin('test', 'rules', '--rule.language=experimental', file)).toMatchObject({ code: 0, err: '' });
  });

  it.each([
    ['an unknown key', 'rule_file: []', 'line 1:1: unknown field "rule_file", did you mean "rule_files"?'],
    ['a repeated group', 'group_eval_order: [a, a]', 'group name repeated in evaluation order: a'],
    ['an invalid pattern', "rule_files: ['[']", 'syntax error in pattern'],
  ])('rejects a test file with %s', async (_, text, error) => {
    const { code, err } = await tocsin('test', 'rules', write('test.yml', text));
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining(error) });
  });

  it.each([
    ['', 'the file has no tests'],
    ['rule_files: [rules.yml]\ntests: [{name: x}]', 'no test has alert_rule_test'],
    ['rule_files: [none*.yml]\ntests: [{promql_expr_test: [{expr: "job:up"}]}]', 'rule_files matches no file'],
    ['rule_files: [rules.yml]\ntests: [{alert_rule_test: [{alertname: Other}]}]', 'none of the tested alerts: Other'],
    ['rule_files: [service.yml]\ntests: [{alert_rule_test: [{alertname: Down}]}]', 'file contain no rules'],
    ['tests: [{exp_notifications: [{receiver: pager}]}]', 'there are no rules to test'],
  ])('fails for %j, which tests nothing', async (text, message) => {
    write('service.yml', 'apiVersion: v1\nkind: Service');
    const { code, out, err } = await tocsin('test', 'rules', write('test.yml', text));
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining(message) });
    expect(out).not.toContain('SUCCESS');
  });

  it('warns of a tested alert that no rule has', async () => {
    const text = 'rule_files: [rules.yml]\ntests: [{alert_rule_test: [{alertname: Down}, {alertname: Other}]}]';
    const { code, err } = await tocsin('test', 'rules', write('test.yml', text));
    expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining('has no alert named Other') });
  });

  it('warns of a pattern without files if another one has the rules', async () => {
    const file = write('test.yml', fileWith(test('right', 'a')).replace('[rules.yml]', '[rules.yml, none*.yml]'));
    const { code, err } = await tocsin('test', 'rules', file);
    expect({ code, err }).toEqual({ code: 0, err: `  WARNING: no file match pattern ${folder}/none*.yml\n` });
  });
});

describe('exp_notifications', () => {
  beforeEach(() => {
    write(
      'alertmanager.yml',
      `
route: {receiver: chat, group_wait: 30s, group_interval: 1m, labels: {team: 'team-{{ .CommonLabels.job }}'}}
receivers:
  - name: chat
    slack_configs: [{send_resolved: true, api_url_file: /missing, channel: '#a', title: 'Hello {{ .CommonAnnotations.summary }}', text: '{{ .RouteLabels.team }}'}]
`,
    );
  });

  const fileOf = (notifications: string): string =>
    write(
      'test.yml',
      `rule_files: [rules.yml]\nalertmanager_config: alertmanager.yml
tests: [{input_series: [{series: 'up{job="a"}', values: 1 0x2 1x5}], exp_notifications: [${notifications}]}]`,
    );

  it.each([
    [
      'when, of what and with which text',
      "{eval_time: 1m, receiver: chat, firing: [Down], text_matches: 'Hello a is'}",
    ],
    ['the labels of the route', '{eval_time: 1m, receiver: chat, firing: [Down], text_matches: ^team-a$}'],
    ['of labels of the alert', '{eval_time: 1m, receiver: chat, firing: [{job: a}]}'],
    ['that alerts are resolved', '{eval_time: 4m, receiver: chat, resolved: [Down]}'],
    ['that nobody is notified', '{eval_time: 2m, receiver: chat}'],
  ])('tests %s', async (_, expected) => {
    expect(await tocsin('test', 'rules', fileOf(expected))).toMatchObject({ code: 0, err: '' });
  });

  it.each([
    ['another time', '{eval_time: 2m, receiver: chat, firing: [Down]}'],
    ['another text', '{eval_time: 1m, receiver: chat, firing: [Down], text_matches: b is}'],
    ['another alert', '{eval_time: 1m, receiver: chat, firing: [Up]}'],
    ['too few alerts', '{eval_time: 1m, receiver: chat}'],
  ])('fails for %s, and shows all notifications', async (_, expected) => {
    const { code, err } = await tocsin('test', 'rules', fileOf(expected));
    expect(code).toBe(1);
    expect(err).toContain('          1m30s  chat  firing {alertname="Down", job="a"}\n');
  });

  it('fails for a receiver that does not exist, even if it must not be notified', async () => {
    const { code, err } = await tocsin('test', 'rules', fileOf('{eval_time: 1m, receiver: chats}'));
    expect({ code, err }).toEqual({
      code: 1,
      err: '  FAILED:\n    exp_notifications: alertmanager_config has no receiver "chats", did you mean "chat"?\n',
    });
  });

  it('needs a valid configuration', async () => {
    const file = fileOf('{receiver: chat}');
    write('alertmanager.yml', 'route: {}');
    expect((await tocsin('test', 'rules', file)).err).toContain('alertmanager.yml:');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^alertmanager_config.*$/m, ''));
    expect((await tocsin('test', 'rules', file)).err).toContain('exp_notifications needs alertmanager_config');
  });
});
