import type { Tree } from '../ast';
import type { Escaped, Escaper, Lookup } from '../escaper';
import type { TemplateError } from '../template-error';
import { type Context, type EscapeError, printContext } from './context';
import { escapeFunctions } from './escape-functions';
import { EscapeAnalysis, walkEntry } from './escape-tree';

/** Makes templates print safe HTML: escapes every value for its context. Source: Go `html/template`. */
export const htmlEscaper: Escaper = { functions: escapeFunctions, escape: escapeEntry };

function escapeEntry(entry: Tree, lookup: Lookup): Escaped {
  const findings = new EscapeAnalysis();
  const end = walkEntry(entry, (name) => (name === entry.name ? entry : lookup(name)), findings);
  const error = errorAt(end);
  if (error !== null) return { ok: false, error: toTemplateError(error, entry) };
  const called = findings.editedTrees();
  return { ok: true, entry: called.get(entry.name) ?? entry, called };
}

function errorAt(end: Context): EscapeError | null {
  if (end.error !== null || end.state === 'stateText') return end.error;
  return { description: `ends in a non-text context: ${printContext(end)}`, place: null, line: 0 };
}

function toTemplateError({ description, place, line }: EscapeError, entry: Tree): TemplateError {
  const at = place ?? { name: entry.name, line, column: null };
  return {
    message: `html/template:${formatPosition(place, line, entry.name)} ${description}`,
    reason: description,
    ...at,
  };
}

function formatPosition(place: EscapeError['place'], line: number, name: string): string {
  if (place !== null) return `${place.name}:${place.line}:${place.column}:`;
  if (line !== 0) return `${name}:${line}:`;
  return name === '' ? '' : `${name}:`;
}
