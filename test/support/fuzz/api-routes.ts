import { readFileSync } from 'node:fs';
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';

/** The parts of a JSON Schema from which the fuzzer builds values. */
export interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

type Content = Readonly<Record<string, { readonly schema: Schema } | undefined>>;

interface Operation {
  readonly operationId: string;
  /** Set only for the routes of the evaluator. */
  readonly servers?: unknown;
  readonly parameters?: readonly { name: string; in: 'path' | 'query'; required?: boolean; schema: Schema }[];
  readonly requestBody?: { readonly content: Content };
  readonly responses: Readonly<Record<string, { readonly content?: Content } | undefined>>;
}

interface OpenApiFile {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

const ajv = new Ajv2020({ strict: false, validateSchema: false, validateFormats: false });

/** One operation of an OpenAPI file. */
export class ApiRoute {
  private readonly validators = new Map<Schema, ValidateFunction>();

  constructor(
    readonly method: string,
    /** The whole path, with parameters in braces. */
    readonly path: string,
    readonly operation: Operation,
    private readonly components: OpenApiFile['components'],
  ) {}

  get name(): string {
    return `${this.method} ${this.path}`;
  }

  /** Returns the schema that a `$ref` points to, or else the schema itself. */
  resolve(schema: Schema): Schema {
    return this.components.schemas[schema.$ref?.split('/').at(-1) ?? ''] ?? schema;
  }

  /** Returns how a response differs from its description, or null if it doesn't. */
  findViolation(status: number, contentType: string, body: unknown): string | null {
    const { responses } = this.operation;
    const described = responses[status] ?? responses['default'];
    if (described === undefined) return `status ${status} is not described`;
    if (described.content === undefined) return null;
    const schema = described.content[contentType]?.schema;
    if (schema === undefined) return `content type "${contentType}" is not described for status ${status}`;
    const validate = this.validators.get(schema) ?? ajv.compile({ ...schema, components: this.components });
    this.validators.set(schema, validate);
    return validate(body) ? null : ajv.errorsText(validate.errors);
  }
}

/** Returns the routes of Tocsin's own API, and those of Alertmanager's. */
export function listApiRoutes(): ApiRoute[] {
  const filesByBase = {
    '/api/tocsin/v1': 'docs/schemas/openapi.json',
    '/api/v2': 'apps/notifier/src/web/status/openapi.json',
  };
  return Object.entries(filesByBase).flatMap(([base, file]) => {
    const text = readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8');
    const { paths, components } = JSON.parse(text) as OpenApiFile;
    return Object.entries(paths).flatMap(([path, operations]) =>
      Object.entries(operations).map(
        ([method, one]) => new ApiRoute(method.toUpperCase(), base + path, one, components),
      ),
    );
  });
}
