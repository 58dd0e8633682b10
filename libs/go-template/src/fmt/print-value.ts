// Prints one value for one verb, like Go's package fmt.
import { getOrAdd } from '@tocsin/common/collections';
import { fromBytes } from '@tocsin/go/text/strings';
import { STRING, getGoType, UINT8 } from '../basic-types';
import { type Budget, LimitExceeded } from '../budget';
import {
  FunctionFailure,
  getBytes,
  getReceiver,
  getString,
  GoList,
  GoMap,
  GoStruct,
  sortedKeys,
  unwrapScalar,
  type GoType,
  type Method,
  type StructType,
  type TypedValue,
  type Value,
} from '../value';
import {
  formatChar,
  formatFloatVerb,
  formatHex,
  formatInteger,
  formatQuoted,
  formatQuotedChar,
  formatText,
  formatUnicode,
  pad,
  type Spec,
} from './format-verbs';

/** The fake memory address that is printed for every pointer, where Go would print the real one. */
const ADDRESS = 0xc000010000n;

/** Maximum nesting depth of printed values. */
const MAX_DEPTH = 1000;

/** Prints one argument. */
export function printArg(value: Value, verb: string, spec: Spec, budget: Budget): string {
  return new Printer(verb, spec, budget).arg(value);
}

class Printer {
  /** True inside `%!verb(type=value)`, where methods such as `String` are not called. */
  private isErroring = false;

  constructor(
    readonly verb: string,
    readonly spec: Spec,
    readonly budget: Budget,
  ) {}

  arg(value: Value): string {
    const { verb, spec } = this;
    if (typeof value === 'string') return this.text(value);
    if (value === null) return verb === 'T' || verb === 'v' ? pad('<nil>', spec) : `%!${verb}(<nil>)`;
    if (verb === 'T') return formatText(getGoType(value).name, spec);
    if (verb === 'p') return this.pointer(value);
    if (isByteSlice(value)) return verb === 'v' && spec.sharpV ? this.byteSource(value) : this.value(value, 0);
    return this.byMethod(value) ?? this.value(value, 0);
  }

  private nested(value: Value, type: GoType, depth: number): string {
    this.budget.spend(1);
    if (depth > MAX_DEPTH) throw new LimitExceeded(`exceeded ${MAX_DEPTH} levels of nested values`);
    if (value === null) return this.nil(type);
    return this.byMethod(value) ?? this.value(value, depth);
  }

  private value(value: Exclude<Value, null>, depth: number): string {
    const plain = unwrapScalar(value);
    switch (typeof plain) {
      case 'string':
        return this.text(plain, value);
      case 'bigint':
        return this.integer(plain, value);
      case 'number':
        return this.float(plain, value);
      case 'boolean':
        return this.verb === 't' || this.verb === 'v' ? pad(String(plain), this.spec) : this.bad(value);
    }
    if (plain instanceof GoMap) return this.map(plain, depth);
    return plain instanceof GoList ? this.list(plain, depth) : this.struct(plain, depth);
  }

  private text(text: string, value: Value = text): string {
    const { verb, spec } = this;
    switch (verb) {
      case 'v':
        return spec.sharpV ? formatQuoted(text, spec) : formatText(text, spec);
      case 's':
        return formatText(text, spec);
      case 'q':
        return formatQuoted(text, spec);
      case 'x':
      case 'X':
        this.budget.allowLength(4 * text.length);
        return formatHex(text, verb === 'X', spec);
      case 'T':
        return formatText(STRING.name, spec);
      default:
        return this.bad(value);
    }
  }

  private integer(value: bigint, whole: Exclude<Value, null>): string {
    const { verb, spec } = this;
    switch (verb) {
      case 'v':
        if (spec.sharpV && getGoType(whole) === UINT8) return formatInteger(value, 16, { ...spec, sharp: true }, 'x');
        return formatInteger(value, 10, spec);
      case 'd':
        return formatInteger(value, 10, spec);
      case 'b':
        return formatInteger(value, 2, spec);
      case 'o':
      case 'O':
        return formatInteger(value, 8, spec, verb);
      case 'x':
      case 'X':
        return formatInteger(value, 16, spec, verb);
      case 'c':
        return formatChar(BigInt.asUintN(64, value), spec);
      case 'q':
        return formatQuotedChar(BigInt.asUintN(64, value), spec);
      case 'U':
        return formatUnicode(BigInt.asUintN(64, value), spec);
      default:
        return this.bad(whole);
    }
  }

  private float(value: number, whole: Value): string {
    const { verb, spec } = this;
    switch (verb) {
      case 'v':
        return formatFloatVerb(value, 'g', -1, spec);
      case 'b':
      case 'g':
      case 'G':
      case 'x':
      case 'X':
        return formatFloatVerb(value, verb, -1, spec);
      case 'f':
      case 'F':
      case 'e':
      case 'E':
        return formatFloatVerb(value, verb === 'F' ? 'f' : verb, 6, spec);
      default:
        return this.bad(whole);
    }
  }

  private map(map: GoMap, depth: number): string {
    const { sharpV } = this.spec;
    if (sharpV && map.isNil) return `${map.type.name}(nil)`;
    const entries = sortedKeys(map).map((key) => {
      const value = this.nested(map.get(key) ?? null, map.type.elem, depth + 1);
      return `${this.nested(key, STRING, depth + 1)}:${value}`;
    });
    return sharpV ? `${map.type.name}{${this.joined(entries)}}` : `map[${this.joined(entries)}]`;
  }

  private list(list: GoList, depth: number): string {
    const { verb, spec } = this;
    if (list.type.elem.kind === 'uint8' && /^[sqxX]$/.test(verb)) return this.text(fromBytes(getBytes(list)), list);
    if (spec.sharpV && list.isNil) return `${list.type.name}(nil)`;
    const items = list.items.map((item) => this.nested(item, list.type.elem, depth + 1));
    return spec.sharpV ? `${list.type.name}{${this.joined(items)}}` : `[${this.joined(items)}]`;
  }

  private struct(struct: GoStruct, depth: number): string {
    const { type } = struct;
    if (type.isPointer && depth > 0) return this.pointer(struct);
    const { sharpV, plusV } = this.spec;
    const fields = type.fields.map(({ name, type: fieldType }, place) => {
      const text = this.nested(struct.field(place), fieldType, depth + 1);
      return sharpV || plusV ? `${name}:${text}` : text;
    });
    const name = sharpV ? type.name.replace(/^\*/, '') : '';
    return `${type.isPointer ? '&' : ''}${name}{${this.joined(fields)}}`;
  }

  private joined(parts: readonly string[]): string {
    const text = parts.join(this.spec.sharpV ? ', ' : ' ');
    this.budget.allowLength(text.length);
    return text;
  }

  private byteSource(list: GoList): string {
    if (list.isNil) return '[]byte(nil)';
    return `[]byte{${list.items.map((item) => this.nested(item, UINT8, 1)).join(', ')}}`;
  }

  private nil(type: GoType): string {
    const { verb, spec } = this;
    if (type.kind === 'interface') return spec.sharpV ? `${type.name}(nil)` : '<nil>';
    if (verb !== 'v') return `%!${verb}(${type.name}=<nil>)`;
    return spec.sharpV ? `(${type.name})(nil)` : pad('<nil>', spec);
  }

  private pointer(value: Exclude<Value, null>): string {
    const { verb, spec } = this;
    const type = getGoType(value);
    const isReference = type.kind === 'map' || type.kind === 'slice' || (type.kind === 'struct' && type.isPointer);
    if (!isReference) return this.bad(value);
    if (verb === 'p') return formatInteger(ADDRESS, 16, { ...spec, sharp: !spec.sharp }, 'x');
    if (verb !== 'v') return /^[bodxX]$/.test(verb) ? this.integer(ADDRESS, value) : this.bad(value);
    const address = formatInteger(ADDRESS, 16, { ...spec, sharp: true }, 'x');
    return spec.sharpV ? `(${type.name})(${address})` : address;
  }

  private bad(value: Value): string {
    if (value === null) return `%!${this.verb}(<nil>)`;
    const inner = new Printer('v', this.spec, this.budget);
    inner.isErroring = true;
    return `%!${this.verb}(${getGoType(value).name}=${inner.arg(value)})`;
  }

  /** The result of the value's method `String`; null if there is none or the verb does not use it. */
  private byMethod(value: Exclude<Value, null>): string | null {
    if (this.isErroring || typeof value !== 'object') return null;
    const { verb, spec } = this;
    if (verb === 'w') return this.bad(value);
    if (spec.sharpV) {
      const source = this.called(value, 'GoString');
      return typeof source === 'string' ? formatText(source, spec) : null;
    }
    if (!/^[vsxXq]$/.test(verb)) return null;
    const text = this.called(value, 'String');
    if (text instanceof FunctionFailure) return `%!${verb}(PANIC=String method: ${text.message})`;
    return text === null ? null : this.text(text);
  }

  private called(value: TypedValue, name: string): string | FunctionFailure | null {
    const method: Method | undefined = value.type.methods.get(name);
    if (method === undefined || method.params.length > 0 || method.result !== STRING) return null;
    const result = method.call(getReceiver(value), [], this.budget);
    return result instanceof FunctionFailure ? result : getString(result);
  }
}

function isByteSlice(value: Value): value is GoList {
  return value instanceof GoList && !value.type.isNamed && value.type.elem === UINT8;
}

const pointedTo = new WeakMap<StructType, StructType>();

/** Follows a pointer; returns other values unchanged. Source: Go `text/template.printableValue`. */
export function indirect(value: Value): Value {
  if (!(value instanceof GoStruct) || !value.type.isPointer) return value;
  const { type } = value;
  const known = getOrAdd(pointedTo, type, () => ({ ...type, isPointer: false, name: type.name.replace(/^\*/, '') }));
  return new GoStruct(known, value.self);
}
