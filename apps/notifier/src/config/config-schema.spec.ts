import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isSchemaError, schemaValidator } from '@tocsin/config/testing/schema-validator';
import { runToCompletion } from '@tocsin/common/time/slices';
import { buildJsonSchema } from '@tocsin/config/testing/json-schema';
import { accessConfig } from '@tocsin/http/server/access/access-config.schema';
import { describe, expect, it } from 'vitest';
import { onCallForm } from '../on-call/people.schema';
import { descriptionOf } from '../receivers/testing/reference-pages';
import { checkConfig } from './check-config';
import { configDecoder } from './notifier-config.schema';
import { createExtensionsDecoder } from './testing/extensions-decoder';

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const options = { matcherMode: 'fallback', onWarning: () => undefined } as const;
const schema = buildJsonSchema(configDecoder(options), 'alertmanager.yml, as Tocsin reads it', descriptionOf);
const verdict = schemaValidator(schema);

function testFiles(kind: 'good' | 'bad'): [name: string, text: string][] {
  const folder = path(`testdata/${kind}`);
  return readdirSync(folder).map((name) => [name, readFileSync(`${folder}/${name}`, 'utf8')]);
}

describe('the JSON Schema of alertmanager.yml', () => {
  it('is equal to docs/schemas/alertmanager.json', async () => {
    await expect(`${JSON.stringify(schema, null, 2)}\n`).toMatchFileSnapshot(
      path('../../../../docs/schemas/alertmanager.json'),
    );
  });

  it('accepts all valid files and examples', () => {
    const examples = ['quickstart', 'cluster', 'testing'].map((name): [string, string] => {
      return [name, readFileSync(path(`../../../../examples/${name}/alertmanager.yml`), 'utf8')];
    });
    const results = [...testFiles('good'), ...examples].map(([name, text]) => [name, verdict(text)] as const);
    expect(results.filter(([, errors]) => errors.length > 0)).toEqual([]);
  });

  it('rejects all files with a wrong key or type', () => {
    const invalid = testFiles('bad').filter(([, text]) => {
      const checked = runToCompletion(checkConfig(text, 'fallback'));
      return !checked.ok && checked.findings.some(({ message }) => isSchemaError(message));
    });
    expect(invalid.length).toBeGreaterThan(10);
    expect(invalid.filter(([, text]) => verdict(text).length === 0).map(([name]) => name)).toEqual([]);
  });
});

describe('the JSON Schema of the file with extensions', () => {
  const extensions = buildJsonSchema(
    createExtensionsDecoder(options),
    "Tocsin's own settings, for --extensions.file",
    descriptionOf,
  );
  const errorsOf = schemaValidator(extensions);

  it('is equal to docs/schemas/extensions.json', async () => {
    await expect(`${JSON.stringify(extensions, null, 2)}\n`).toMatchFileSnapshot(
      path('../../../../docs/schemas/extensions.json'),
    );
  });

  it('accepts the example of the documentation', () => {
    const manual = readFileSync(path('../../../../docs/reference/alertmanager-yml.md'), 'utf8');
    const [, example = ''] = /```yaml\n(global:\n  acknowledgement_prefix[^`]*)```/.exec(manual) ?? [];
    expect(example).toContain('on_muted');
    expect(errorsOf(example)).toEqual([]);
  });

  it.each([
    ['receivers: [{name: a, slack_configs: [{delivery: {timeout: 3s}}]}]', '/receivers/0/slack_configs'],
    ['receivers: [{slack_configs: {on_muted: close}}]', '/receivers/0'],
    ['routes: [{receiver: a, onMuted: close}]', '/routes/0'],
    ['routes: [{on_muted: close}]', '/routes/0'],
    ['route: {on_muted: close}', ''],
  ])('rejects %s', (text, at) => expect(errorsOf(text)).toContainEqual(expect.stringMatching(`^${at} `)));
});

describe('the JSON Schema of the on-call file', () => {
  const onCall = buildJsonSchema(
    onCallForm,
    'People, schedules and escalation policies, for --oncall.file',
    descriptionOf,
  );
  const errorsOf = schemaValidator(onCall);

  it('is equal to docs/schemas/oncall.json', async () => {
    await expect(`${JSON.stringify(onCall, null, 2)}\n`).toMatchFileSnapshot(
      path('../../../../docs/schemas/oncall.json'),
    );
  });

  it('accepts the example of the documentation', () => {
    const manual = readFileSync(path('../../../../docs/reference/oncall-yml.md'), 'utf8');
    const [, example = ''] = /```yaml\n(people:[^`]*)```/.exec(manual) ?? [];
    expect(example).toContain('escalation_policies:');
    expect(errorsOf(example)).toEqual([]);
  });

  it.each([
    ['people: {alice: {contacts: [{mail: a}]}}', '/people/alice/contacts/0'],
    ['escalation_policies: {a: {step: []}}', '/escalation_policies/a'],
  ])('rejects %s', (text, at) => expect(errorsOf(text)).toContainEqual(expect.stringMatching(`^${at} `)));
});

describe('the JSON Schema of the access file', () => {
  const access = buildJsonSchema(accessConfig, 'Logins, tokens, and roles, for --access.file');
  const errorsOf = schemaValidator(access);

  it('is equal to docs/schemas/access.json', async () => {
    await expect(`${JSON.stringify(access, null, 2)}\n`).toMatchFileSnapshot(
      path('../../../../docs/schemas/access.json'),
    );
  });

  it('accepts the example of the documentation, and rejects a wrong key', () => {
    const manual = readFileSync(path('../../../../docs/reference/access-yml.md'), 'utf8');
    const [, example = ''] = /```yaml\n(proxy:[^`]*)```/.exec(manual) ?? [];
    expect(example).toContain('roles:');
    expect(errorsOf(example)).toEqual([]);
    expect(errorsOf('roles: [{ users: a, role: admin }]')).not.toEqual([]);
  });
});
