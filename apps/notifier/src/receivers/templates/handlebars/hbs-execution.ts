import { similarName } from '@tocsin/common/errors/input-errors';
import { HbsBudget } from './hbs-budget';
import { hasName, textOf } from './hbs-values';

/** A mistake in a template. Its message begins with the place. */
export class HbsMistake extends Error {
  /** `place`: `LINE:COLUMN`, in a partial after its name. */
  constructor(place: string, reason: string) {
    super(`handlebars:${place}: ${reason}`);
  }
}

/** What templates and helpers call while a template is being rendered. */
export class HbsExecution {
  budget = new HbsBudget();
  /** The last value that was written, which is not always a text. */
  written: unknown;
  /** The last result of the helper `json`. Other texts can come from alerts, and are no lists or objects. */
  json: unknown;

  start(): void {
    this.budget = new HbsBudget();
    this.written = undefined;
    this.json = undefined;
  }

  /** The value of a name in `owner`. An absent value has no parts, but every name must exist. */
  find(owner: unknown, name: string, place: string): unknown {
    if (owner === undefined || owner === null) return undefined;
    if (Object.hasOwn(owner, name)) return (owner as Record<string, unknown>)[name];
    if (Array.isArray(owner) ? /^\d+$/.test(name) : typeof owner === 'object' && hasName(owner, name)) return undefined;
    throw new HbsMistake(place, unknownName('', name, Object.keys(owner)));
  }

  write(value: unknown): string {
    this.written = value;
    const text = textOf(value);
    if (typeof value !== 'string') this.budget.countCharacters(text.length);
    return text;
  }
}

export function unknownName(kind: '' | 'helper ' | 'option ', name: string, known: readonly string[]): string {
  const similar = similarName(name, known);
  return `there is no ${kind}"${name}"${similar === null ? '' : `; did you mean "${similar}"?`}`;
}
