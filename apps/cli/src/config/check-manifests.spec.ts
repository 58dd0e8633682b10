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
