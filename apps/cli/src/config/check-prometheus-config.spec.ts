import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { tocsin } from '../testing/fake-server';
import { isPrometheusConfig } from './check-prometheus-config';

describe('isPrometheusConfig', () => {
  it.each([
    ['scrape_configs: []', true],
    ['otlp: {}', true],
    ['global: {evaluation_interval: 30s}', true],
    ['global: {external_labels: {a: b}}', true],
    ['global: {resolve_timeout: 5m}', false],
    ['{global: {smtp_from: a}, route: {receiver: a}}', false],
    ['global:', false],
    ['', false],
  ])('%j: %s', (text, expected) => {
    expect(isPrometheusConfig(text)).toBe(expected);
  });
});

const FAILED = 'tocsin: error: failed to validate 1 file(s)\n';

describe('tocsin check config, for a prometheus.yml', () => {
  const folder = mkdtempSync(join(tmpdir(), 'check-config-'));
  const file = join(folder, 'prometheus.yml');
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each([
    ['accepts valid ones', '{job_name: a, static_configs: [{targets: ["a:1"]}]}', 0, ''],
    [
      'reports mistakes',
      '{job_name: a, scrape_intervall: 5s}',
      1,
      `  FAILED: ${file}:1:32: unknown field "scrape_intervall", did you mean "scrape_interval"?\n\n${FAILED}`,
    ],
    [
      'warns of discovery that Tocsin does not have',
      '{job_name: a, kubernetes_sd_configs: [{role: pod}]}',
      0,
      `  WARNING: ${file}:1:55: kubernetes_sd_configs is not supported yet by this version of Tocsin ` +
        'and its targets are not scraped: use static_configs, file_sd_configs, http_sd_configs or dns_sd_configs\n',
    ],
    [
      'warns of a target whose host name ends in a number, unless relabelling may change it',
      '{job_name: a, static_configs: [{targets: ["app.web.1:80"]}]}, ' +
        '{job_name: b, static_configs: [{targets: ["b.1"]}], relabel_configs: [{target_label: x, replacement: y}]}',
      0,
      `  WARNING: ${file}:1:60: app.web.1 is not an IP address, and the last part of a name must not be a number: use an alias\n`,
    ],
    [
      'warns of intervals so long that series are missing between two scrapes',
      '{job_name: a, scrape_interval: 4m}, {job_name: b, scrape_interval: 5m}',
      0,
      `  WARNING: ${file}:1:85: series are missing between two scrapes, because queries only find samples of the last 5m: shorten the interval, or increase --query.lookback-delta\n`,
    ],
    [
      'warns of a missing file that promtool does not look for',
      `{job_name: a, tls_config: {ca_file: missing.pem}}`,
      0,
      `  WARNING: ${join(folder, 'missing.pem')}: no such file: scrapes fail until it can be read\n`,
    ],
    [
      'reports a missing file that promtool reports',
      `{job_name: a, authorization: {credentials_file: missing.pem}}`,
      1,
      `  FAILED: ${join(folder, 'missing.pem')}: no such file\n\n${FAILED}`,
    ],
  ])('%s', async (_, entry, code, err) => {
    writeFileSync(file, `scrape_configs: [${entry}]\n`);
    expect(await tocsin('check', 'config', file)).toMatchObject({ code, err });
  });

  const VARIABLE = 'variables are not replaced in this file: write the value, or let envsubst fill it in';
  const target = (text: string) => `static_configs: [{targets: ['${text}']}]`;

  it.each([
    ["metrics_path: '/probe?module=a'", 0, 'write metrics_path: /probe, and what follows into params'],
    ["metrics_path: 'http://a/metrics'", 0, 'write the rest of the URL into scheme and targets'],
    ["scheme: 'https://'", 0, 'write scheme: http or scheme: https'],
    [target('${HOST}:9100'), 0, `"targets" contains \${HOST}: ${VARIABLE}`],
    [target('$HOST:9100'), 0, VARIABLE],
    ["params: {token: ['${TOKEN}']}", 0, VARIABLE],
    ["relabel_configs: [{target_label: __address__, replacement: '${PROBER}:9115'}]", 0, VARIABLE],
    ["scrape_interval: '${INTERVAL}'", 1, VARIABLE],
    ["sample_limit: '${A_LONG_SAMPLE_LIMIT}'", 1, VARIABLE],
    ['static_configs: [{targets: [${TARGET}]}]', 1, VARIABLE],
    [target('a:1, b:2'), 0, 'write one HOST:PORT for each target'],
    [target('a:1/m?x=1'), 1, "write targets: ['a:1'], metrics_path: /m, what follows ? into params"],
    [target('https://a'), 1, "write targets: ['a'], scheme: https\n"],
    ['convert_classic_histograms_to_nhcb: true', 0, 'histograms stay classic'],
    ["relabel_configs: [{regex: '(?P<host>.*)', target_label: a, replacement: '${host}${1}'}]", 0, null],
    [`scrape_native_histograms: true, ${target('[fe80::1%eth0]:9100')}`, 0, null],
  ])('says what to write instead of %s, also in scrape_config_files', async (settings, code, advice) => {
    const jobs = `scrape_configs: [{job_name: a, ${settings}}]\n`;
    writeFileSync(join(folder, 'jobs.yml'), jobs);
    for (const text of [jobs, 'scrape_config_files: [jobs.yml]\n']) {
      writeFileSync(file, `${text}global: {external_labels: {path: '\${PATH}'}}`);
      const err = advice === null ? '' : expect.stringContaining(advice);
      expect(await tocsin('check', 'config', file)).toMatchObject({ code, err });
    }
  });

  it('fails for a certificate with which the start fails', async () => {
    writeFileSync(join(folder, 'ca.pem'), 'no certificate');
    writeFileSync(file, "remote_write: [{url: 'https://a/write', tls_config: {ca_file: ca.pem}}]");
    expect(await tocsin('check', 'config', file)).toMatchObject({
      code: 1,
      err: expect.stringContaining('tls_config'),
    });
  });

  it.each([
    [
      'out_of_order_time_window: 30m',
      '36: out_of_order_time_window has no effect: set --metrics.out-of-order-window instead',
    ],
    ['retention: {time: 15d}', '28: retention.time has no effect: set --metrics.retention instead'],
    ['out_of_order_time_window: 0s, retention: {time: 24h}', null],
  ])('names the flag to set instead of storage.tsdb: {%s}', async (settings, warning) => {
    writeFileSync(file, `storage:\n  tsdb: {${settings}}\n`);
    const err = warning === null ? '' : `  WARNING: ${file}:2:${warning}\n`;
    expect(await tocsin('check', 'config', file)).toMatchObject({ code: 0, err });
  });
});
