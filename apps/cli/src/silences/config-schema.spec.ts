import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { buildJsonSchema } from '@tocsin/config/testing/json-schema';
import { schemaValidator } from '@tocsin/config/testing/schema-validator';
import { describe, expect, it } from 'vitest';
import { createSilencesFileDecoder } from './silences-file.schema';

const docsPath = (name: string): string => fileURLToPath(new URL(`../../../../docs/${name}`, import.meta.url));

/** Returns the last cell of a field's row in the reference, which editors show. */
function findDescription(key: string): string | undefined {
  const lines = readFileSync(docsPath('reference/silences.md'), 'utf8').split('\n');
  const row = lines.find((line) => line.startsWith(`| \`${key}\` |`));
  return row?.split('|').at(-2)?.trim();
}

describe('the JSON Schema of the file of silences', () => {
  const title = 'Silences, for tocsin silence apply';
  const schema = buildJsonSchema(createSilencesFileDecoder(0), title, (_, key) => findDescription(key));
  const findErrors = schemaValidator(schema);

  it('is equal to docs/schemas/silences.json', async () => {
    await expect(`${JSON.stringify(schema, null, 2)}\n`).toMatchFileSnapshot(docsPath('schemas/silences.json'));
  });

  it('accepts the example of the guide, and rejects an unknown field', () => {
    const [, example = ''] = /```yaml\n(name: [^`]*)```/.exec(readFileSync(docsPath('silences.md'), 'utf8')) ?? [];
    // Editors read times as texts, whereas the validator's YAML 1.1 would turn them into dates.
    const quoted = example.replace(/\d{4}-[\d:T-]+Z/g, "'$&'");
    expect(findErrors(quoted)).toEqual([]);
    expect(findErrors(quoted.replace('repeat:', 'cron:'))).not.toEqual([]);
  });
});
