// JSON Schemas of the types in libs/api, with their comments as descriptions.
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

export type Schema = Readonly<Record<string, unknown>>;

const DIRECTORY = fileURLToPath(new URL('../../../libs/api/src/', import.meta.url));

export class ApiTypes {
  /** The types that `ref` was asked for, and those that they contain. */
  readonly schemas: Record<string, Schema> = {};
  private readonly checker: ts.TypeChecker;
  private readonly exported: readonly ts.Symbol[];

  constructor() {
    const files = readdirSync(DIRECTORY).flatMap((name) => (name.endsWith('.spec.ts') ? [] : DIRECTORY + name));
    const options = {
      strict: true,
      lib: ['lib.es5.d.ts'],
      types: [],
      moduleResolution: ts.ModuleResolutionKind.Bundler,
    };
    const program = ts.createProgram(files, options);
    const checker = (this.checker = program.getTypeChecker());
    this.exported = files.flatMap((file) =>
      checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!),
    );
  }

  ref(name: string): Schema {
    if (!(name in this.schemas)) {
      const symbol = this.exported.find((one) => one.name === name);
      if (symbol === undefined) throw new Error(`libs/api has no type ${name}`);
      // It may contain itself.
      this.schemas[name] = {};
      this.schemas[name] = this.described(symbol, this.expand(this.checker.getDeclaredTypeOfSymbol(symbol)));
    }
    return { $ref: `#/components/schemas/${name}` };
  }

  private toJsonSchema(type: ts.Type): Schema {
    const symbol = type.aliasSymbol ?? (type.symbol as ts.Symbol | undefined);
    const named = this.exported.find(
      (one) => one === symbol || (one.name === 'Labels' && this.checker.getDeclaredTypeOfSymbol(one) === type),
    );
    return named ? this.ref(named.name) : this.expand(type);
  }

  private expand(type: ts.Type): Schema {
    const { checker } = this;
    if (type.isUnion() && type.getProperty('detail') && type.getProperty('kind')) return this.event(type);
    if (type.isUnion()) return this.union(type.types.filter(({ flags }) => !(flags & ts.TypeFlags.Undefined)));
    if (type.isStringLiteral() || type.isNumberLiteral()) return { type: typeof type.value, const: type.value };
    if (type.flags & ts.TypeFlags.TemplateLiteral)
      return { type: 'string', pattern: `^${(type as ts.TemplateLiteralType).texts.join('.*')}` };
    if (type.flags & ts.TypeFlags.BooleanLiteral) return { type: 'boolean' };
    if (type.flags & (ts.TypeFlags.String | ts.TypeFlags.Number | ts.TypeFlags.Null))
      return { type: checker.typeToString(type) };
    if (type.flags & ts.TypeFlags.Unknown) return {};
    if (type.flags & ts.TypeFlags.Any) throw new Error('a type of libs/api was not found');
    const items = () => checker.getTypeArguments(type as ts.TypeReference).map((item) => this.toJsonSchema(item));
    if (checker.isTupleType(type)) return { type: 'array', prefixItems: items() };
    if (checker.isArrayType(type)) return { type: 'array', items: items()[0] };
    const values = type.getStringIndexType();
    if (values) return { type: 'object', additionalProperties: this.toJsonSchema(values) };
    return this.object(type.getProperties());
  }

  /** Describes the union of timeline events as one object, so that generated clients keep their single event class. */
  private event(type: ts.UnionType): Schema {
    const { properties, required } = this.object(
      type.getProperties().filter(({ name }) => name !== 'detail' && name !== 'kind'),
    );
    const detail = {
      description: 'Machine-readable details, which depend on `kind`.',
      type: 'object',
      additionalProperties: {},
    };
    return {
      type: 'object',
      properties: { ...properties, kind: this.ref('TimelineKind'), detail },
      required: [...required, 'kind'],
    };
  }

  private object(fields: readonly ts.Symbol[]): { type: 'object'; properties: Schema; required: string[] } {
    const properties = fields.map((field) => [
      field.name,
      this.described(field, this.toJsonSchema(this.checker.getTypeOfSymbol(field))),
    ]);
    const required = fields.filter(({ flags }) => !(flags & ts.SymbolFlags.Optional)).map(({ name }) => name);
    return { type: 'object', properties: Object.fromEntries(properties), required };
  }

  private union(types: readonly ts.Type[]): Schema {
    // Generated Python clients can't read an `anyOf` of constants, so all string literals form one `enum`.
    const literals = types.filter((type) => type.isStringLiteral()).map(({ value }) => value);
    const members = types.filter((type) => !type.isStringLiteral()).map((type) => this.toJsonSchema(type));
    if (literals.length > 0) members.push({ type: 'string', enum: literals.sort() });
    // `boolean` is a union of `true` and `false`. The compiler's order of members depends on what it has seen before.
    const texts = new Set(members.map((member) => JSON.stringify(member)));
    const anyOf = [...texts].sort().map((text) => JSON.parse(text) as Schema);
    return anyOf.length === 1 ? anyOf[0]! : { anyOf };
  }

  private described(symbol: ts.Symbol, schema: Schema): Schema {
    const description = ts.displayPartsToString(symbol.getDocumentationComment(this.checker)).replaceAll(/\s+/g, ' ');
    return description === '' ? schema : { description, ...schema };
  }
}
