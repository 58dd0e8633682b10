import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { tocsin } from '../testing/fake-server';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'check-manifests-'));
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

function write(text: string): string {
  const file = join(folder, 'all.yaml');
  writeFileSync(file, text);
  return file;
}

function type(text: string): void {
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(Readable.from([Buffer.from(text)]) as typeof process.stdin);
}

const CONFIG = 'route: {receiver: a}\nreceivers: [{name: a, webhook_configs: [url: http://a.test]}]\n';

const secret = (config: string) => `apiVersion: v1
kind: Secret
metadata: {name: main-generated, namespace: monitoring}
data:
  alertmanager.yaml.gz: ${gzipSync(config).toString('base64')}
`;

const RULES = `apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: node, namespace: monitoring}
spec:
  groups:
  - name: g
    rules:
    - {alert: A, expr: up == 0}
    - {alert: A, expr: up == 0}
`;

describe('tocsin check config', () => {
  it('checks each configuration in manifests, also of the operator', async () => {
    const file = write(`${secret(CONFIG)}---\n${secret(CONFIG.replace('name: a', 'name: b'))}---\n${RULES}`);
    const name = 'Secret monitoring/main-generated, alertmanager.yaml.gz';
    expect(await tocsin('check', 'config', file)).toEqual({
      code: 1,
      out: `Checking '${file}' (${name})  SUCCESS
Found:
 - global config
 - 1 routes
 - 0 inhibit rules
 - 1 receivers

Checking '${file}' (${name})  FAILED

`,
      err: `${file}:11:25: line 1 of alertmanager.yaml.gz: undefined receiver "a" used in route
tocsin: error: failed to validate 1 file(s)
`,
    });
  });

  it('fails if no manifest contains a configuration', async () => {
    const file = write(RULES);
    expect(await tocsin('check', 'config', file)).toMatchObject({
      code: 1,
      err: expect.stringContaining(`${file}: no manifest in this file contains a configuration: expected`),
    });
  });

  it.each([
    ['an alertmanager.yml', CONFIG, "Checking 'standard input'  SUCCESS"],
    ['a manifest', secret(CONFIG), "Checking 'standard input' (Secret monitoring/main-generated"],
    ['a prometheus.yml', 'scrape_configs: []', 'SUCCESS: standard input is valid prometheus config file syntax'],
  ])('reads %s from the standard input', async (_, text, out) => {
    type(text);
    expect(await tocsin('check', 'config', '-')).toMatchObject({ code: 0, out: expect.stringContaining(out) });
  });
});

describe('tocsin check rules', () => {
  it('checks the rules in manifests', async () => {
    const file = write(`${RULES.replaceAll('up == 0', 'up +')}---\n${secret(CONFIG)}`);
    const { code, err } = await tocsin('check', 'rules', file);
    expect([code, err]).toEqual([1, expect.stringContaining(`${file}: 8:24: group "g", rule 1, "A": could not parse`)]);
  });

  it.each([[['-']], [[]]])('reads the standard input with the arguments %j', async (args) => {
    type(RULES);
    expect(await tocsin('check', 'rules', ...args, '--lint=missing-for')).toMatchObject({
      out: 'Checking standard input\n\n',
      err: expect.stringContaining('standard input: 9:7: group "g", rule 2, "A": has no `for`'),
    });
  });
});

describe("tocsin check config, with the manifests of Tocsin's chart", () => {
  const metadata = { name: 'tocsin', labels: { 'app.kubernetes.io/name': 'tocsin' } };
  const toOnCall = (person: string) => `people: { carol: { contacts: [{ ntfy: carol-7f3a }] } }
escalation_policies: { a: { steps: [{ notify: [person: ${person}] }] } }`;
  const VALID = {
    'alertmanager.yml': `${CONFIG}templates: [/etc/tocsin/*.tmpl]`,
    'oncall.yml': toOnCall('carol'),
    'extensions.yml': '',
    'a.tmpl': '{{ define "a" }}{{ end }}',
    'prometheus.yaml': 'scrape_configs: [{ job_name: a }]',
  };

  function check(changed: Readonly<Record<string, string>>, flag = '--log.level=debug') {
    const files = Object.entries({ ...VALID, ...changed });
    const data = Object.fromEntries(files.map(([name, text]) => [name, Buffer.from(text).toString('base64')]));
    const spec = { template: { spec: { containers: [{ args: ['notifier', flag] }] } } };
    const items = [
      { kind: 'Secret', metadata, data },
      { kind: 'StatefulSet', metadata, spec },
    ];
    return tocsin('check', 'config', write(JSON.stringify({ apiVersion: 'v1', kind: 'List', items })));
  }

  it('reads all files of a Secret together', async () => {
    expect(await check({})).toMatchObject({ code: 0, out: expect.stringContaining('1 escalation policies') });
  });

  it.each([
    ['oncall.yml', toOnCall('carl'), /oncall\.yml:2:\d+: .*"carl"/],
    ['extensions.yml', 'receivers: [{ name: b }]', /extensions\.yml:1:\d+: .*"b"/],
    ['a.tmpl', '{{ define "a" }}', /a\.tmpl/],
    ['prometheus.yaml', 'scrape_configs: [{ job: a }]', /prometheus\.yaml:1:\d+: /],
  ])('finds a mistake in %s', async (name, text, error) => {
    expect(await check({ [name]: text })).toMatchObject({ code: 1, err: expect.stringMatching(error) });
  });

  it('finds a mistake in the flags', async () => {
    const { code, err } = await check({}, '--log.levels=debug');
    expect([code, err]).toEqual([1, expect.stringMatching(/StatefulSet tocsin: .*log\.levels/)]);
  });
});
