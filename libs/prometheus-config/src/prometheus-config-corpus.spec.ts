import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import type { YamlFinding } from '@tocsin/config/yaml-document';
import { describe, expect, it } from 'vitest';
import { prometheusConfig, type Scraping } from './prometheus-config.schema';

const testdata = fileURLToPath(new URL('testdata', import.meta.url));

function read(kind: 'good' | 'bad', name: string, scraping: Scraping) {
  const text = readFileSync(`${testdata}/${kind}/${name}`, 'utf8');
  const parsed = parseYaml(text);
  const result = parsed.ok ? decodeDocument(parsed.document, prometheusConfig({}, scraping)) : parsed;
  const expected = (label: string) =>
    [...text.matchAll(new RegExp(`^# ${label}: (.*)$`, 'gm'))].map(([, line]) => line);
  return { result, expected };
}

function lines(findings: readonly YamlFinding[]): string[] {
  return findings.map(({ line, column, message }) => `${line}:${column}: ${message}`);
}

describe('prometheusConfig, for files in testdata', () => {
  it.each(readdirSync(`${testdata}/bad`))('reports the errors listed in %s, but only if it scrapes', (name) => {
    const { result, expected } = read('bad', name, 'scrapes');
    expect(expected('error')).not.toEqual([]);
    expect(result.ok ? [] : lines(result.findings)).toEqual(expected('error'));
    const ignored = read('bad', name, 'does not scrape').result;
    expect(ignored.ok && ignored.value.warnings).toEqual([]);
  });

  it.each(readdirSync(`${testdata}/good`))('accepts %s', (name) => {
    const { result, expected } = read('good', name, 'scrapes');
    expect(result.ok ? lines(result.value.warnings) : result.findings).toEqual(expected('warning'));
  });
});
