import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { schemaValidator } from '@tocsin/config/testing/schema-validator';
import { buildJsonSchema } from '@tocsin/config/testing/json-schema';
import { describe, expect, it } from 'vitest';
import { prometheusConfig } from './prometheus-config.schema';

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const read = (relative: string): string => readFileSync(path(relative), 'utf8');

describe('JSON Schema of prometheus.yml', () => {
  const schema = buildJsonSchema(prometheusConfig({}, 'scrapes'), 'prometheus.yml, as Tocsin reads it');
  const verdict = schemaValidator(schema);

  it('is up to date in docs/schemas', async () => {
    const text = `${JSON.stringify(schema, null, 2)}\n`;
    await expect(text).toMatchFileSnapshot(path('../../../docs/schemas/prometheus.json'));
  });

  it('accepts the examples, and rejects wrong keys and types', () => {
    expect(verdict(read('../../../examples/quickstart/tocsin.yml'))).toEqual([]);
    expect(verdict(read('../../../examples/cluster/prometheus.yml'))).toEqual([]);
    expect(verdict('global: {evaluation_intervall: 1m}')).not.toEqual([]);
    expect(verdict('alerting: {alertmanagers: [{basic_auth: me}]}')).not.toEqual([]);
  });
});
