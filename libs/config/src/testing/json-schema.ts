import type { Decoder, Shape } from '../decode';

export type JsonSchema = Readonly<Record<string, unknown>>;

/** Matches YAML 1.1 booleans such as `yes` and `off`. Tocsin accepts them, but editors (YAML 1.2) see strings. */
const YES_OR_NO = '^(?:[Yy](?:es)?|YES|[Nn]o?|NO|[Tt]rue|TRUE|[Ff]alse|FALSE|[Oo]n|ON|[Oo]ff|OFF)$';
const DURATION = '^(?:0|(?=.)(?:\\d+y)?(?:\\d+w)?(?:\\d+d)?(?:\\d+h)?(?:\\d+m)?(?:\\d+s)?(?:\\d+ms)?)$';

/**
 * Builds a draft-07 JSON Schema with the keys and types that a decoder accepts, for use in editors. The decoder also
 * checks values, so it can reject a file that matches the schema.
 */
export function buildJsonSchema(
  decoder: Decoder<unknown>,
  title: string,
  descriptionOf: (section: Shape, key: string) => string | undefined = () => undefined,
): JsonSchema {
  const definitions = new Map<Shape & { kind: 'object' }, { name: string; schema: JsonSchema }>();

  /** Each object is defined once, named after the first key that contains it. */
  const objectRef = (shape: Shape & { kind: 'object' }, key: string): JsonSchema => {
    const known = definitions.get(shape);
    if (known !== undefined) return { $ref: `#/definitions/${known.name}` };
    const taken = new Set(Array.from(definitions.values(), ({ name }) => name));
    let name = key;
    for (let count = 2; taken.has(name); count++) name = `${key}-${count}`;
    const definition = { name, schema: {} };
    definitions.set(shape, definition);
    const properties = Object.entries(shape.fields).map(([field, of]) => {
      const schema = schemaOf(of, field);
      const description = descriptionOf(shape, field);
      if (description === undefined) return [field, schema];
      return [field, { description, ...('$ref' in schema ? { allOf: [schema] } : schema) }];
    });
    const required = Object.entries(shape.fields).filter(([, of]) => of.absent === undefined);
    definition.schema = {
      type: ['object', 'null'],
      properties: Object.fromEntries(properties) as JsonSchema,
      ...(required.length > 0 && { required: required.map(([field]) => field) }),
      additionalProperties: false,
    };
    return { $ref: `#/definitions/${name}` };
  };

  const schemaOf = ({ shape }: Decoder<unknown>, key: string): JsonSchema => {
    switch (shape?.kind) {
      case undefined:
        return {};
      case 'text':
        return { type: ['string', 'number', 'boolean', 'null'] };
      case 'yes or no':
        return { type: ['boolean', 'string', 'null'], pattern: YES_OR_NO };
      case 'number':
        return { type: ['number', 'null'] };
      case 'whole number':
        return { type: ['integer', 'null'] };
      case 'duration':
        return { type: ['string', 'number', 'null'], pattern: DURATION, minimum: 0, maximum: 0 };
      case 'list':
        return { type: ['array', 'null'], items: schemaOf(shape.of, key) };
      case 'map':
        return { type: ['object', 'null'], additionalProperties: schemaOf(shape.of, key) };
      case 'object':
        return objectRef(shape, key);
      case 'one of':
        return { anyOf: shape.of.map((one) => schemaOf(one, key)) };
      case 'later':
        return schemaOf(shape.of(), key);
    }
  };

  const root = schemaOf(decoder, 'file');
  const defs = Array.from(definitions.values(), ({ name, schema }) => [name, schema]);
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title,
    // Draft 7, which editors support best, ignores keys next to `$ref`.
    allOf: [root],
    definitions: Object.fromEntries(defs) as JsonSchema,
  };
}
