import { type RegexShape, regexShape } from '@tocsin/labels/matchers/label-regex';
import { createMatcher, type Matcher } from '@tocsin/labels/matchers/matcher';
import type { SilenceMatcher } from './silence';

/** A matcher whose regex is compiled at its first use: compiling those of thousands of silences at once takes noticeable time. */
export class LazyMatcher {
  readonly name: string;
  readonly op: SilenceMatcher['op'];
  readonly value: string;
  /** Null for other operators than `=~`. */
  readonly shape: RegexShape | null;
  /** Matchers with lower cost are tested first: equality, then prefixes and suffixes, then regexes. */
  readonly cost: number;
  /** Undefined: not compiled yet. Null: the regex is invalid and matches nothing. */
  private compiled: Matcher | null | undefined;

  constructor({ name, op, value }: SilenceMatcher) {
    this.name = name;
    this.op = op;
    this.value = value;
    this.shape = op === '=~' ? regexShape(value) : null;
    this.cost = this.shape === null ? (op === '!~' ? 3 : 0) : this.shape.literals === null ? 2 : 1;
  }

  /** An absent label has the value ''. */
  test(value: string): boolean {
    if (this.op === '=') return value === this.value;
    if (this.op === '!=') return value !== this.value;
    const { shape } = this;
    if (shape !== null) {
      if (shape.literals !== null) return shape.literals.has(value);
      if (!value.endsWith(shape.suffix) || !value.startsWith(shape.prefix)) return false;
    }
    if (this.compiled === undefined) {
      const created = createMatcher(this.name, this.op, this.value, 'silence');
      this.compiled = created.ok ? created.matcher : null;
    }
    return this.compiled?.matches(value) ?? false;
  }
}

/** Shares equal matchers between silences. */
export class MatcherPool {
  private readonly byText = new Map<string, { matcher: LazyMatcher; uses: number }>();

  get size(): number {
    return this.byText.size;
  }

  acquire(written: SilenceMatcher): LazyMatcher {
    const text = textOf(written);
    let known = this.byText.get(text);
    if (known === undefined) this.byText.set(text, (known = { matcher: new LazyMatcher(written), uses: 0 }));
    known.uses++;
    return known.matcher;
  }

  release(matcher: LazyMatcher): void {
    const text = textOf(matcher);
    const known = this.byText.get(text);
    if (known !== undefined && --known.uses === 0) this.byText.delete(text);
  }
}

function textOf({ name, op, value }: SilenceMatcher): string {
  return `${name}\0${op}\0${value}`;
}
