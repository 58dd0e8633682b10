import { Ajv } from 'ajv';
import { parseAllDocuments } from 'yaml';
import type { JsonSchema } from './json-schema';
import { isUnknownField } from '../yaml-mistakes';

/** Returns a function that validates YAML with a schema, as editors do. */
export function schemaValidator(schema: JsonSchema): (text: string) => readonly string[] {
  const validate = new Ajv({ strict: false, allErrors: true }).compile(schema);
  return (text) => {
    const documents = parseAllDocuments(text, { version: '1.1', merge: true, uniqueKeys: false, logLevel: 'silent' });
    const value: unknown = 'empty' in documents ? null : documents[0]?.toJS();
    validate(value);
    return (validate.errors ?? []).map(({ instancePath, message }) => `${instancePath} ${message ?? ''}`);
  };
}

/** Whether an error is about keys or types, which is all that a schema checks. */
export function isSchemaError(message: string): boolean {
  return isUnknownField(message) || / got a (?:map|list)\b/.test(message);
}
