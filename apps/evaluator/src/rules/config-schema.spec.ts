import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isSchemaError, schemaValidator } from '@tocsin/config/testing/schema-validator';
import { buildJsonSchema } from '@tocsin/config/testing/json-schema';
import { describe, expect, it } from 'vitest';
import { readRuleFile } from './read-rule-file';
import { ruleFile } from './rule-file.schema';

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const read = (relative: string): string => readFileSync(path(relative), 'utf8');

describe('JSON Schema of rule files', () => {
  const schema = buildJsonSchema(ruleFile, 'Rule files, as Tocsin reads them');
  const verdict = schemaValidator(schema);
  const corpus = (kind: 'good' | 'bad') =>
    readdirSync(path(`./testdata/${kind}`)).map((name) => [name, read(`./testdata/${kind}/${name}`)] as const);

  it('is up to date in docs/schemas', async () => {
    await expect(`${JSON.stringify(schema, null, 2)}\n`).toMatchFileSnapshot(
      path('../../../../docs/schemas/rules.json'),
    );
  });

  it('accepts all valid files, and rejects all with a wrong key or type', () => {
    expect(corpus('good').filter(([, text]) => verdict(text).length > 0)).toEqual([]);
    const misshapen = corpus('bad').filter(([, text]) => {
      const checked = readRuleFile(text, { nameMode: 'utf8', language: 'promql' });
      return !checked.ok && checked.findings.some(({ message }) => isSchemaError(message));
    });
    expect(misshapen.length).toBeGreaterThan(3);
    expect(misshapen.filter(([, text]) => verdict(text).length === 0).map(([name]) => name)).toEqual([]);
  });
});
