import type { Result } from '@tocsin/go/failure';
import {
  type CompiledRegex,
  compileRegex,
  expandReplacement,
  parseReplacement,
  type Replacement,
} from '@tocsin/go/text/regex';
import { compileLabelRegex } from '../matchers/label-regex';

/** The regex of a relabeling rule. It matches whole values, and its dot also matches line breaks. */
export interface RelabelRegex {
  readonly pattern: string;
  test(value: string): boolean;
  /** Inserts the matches of groups into these templates. Null if the value does not match. */
  expand(value: string, templates: readonly RelabelTemplate[]): string[] | null;
  template(text: string): RelabelTemplate;
}

/** A text with references to groups, such as `$1` and `${name}`. */
export type RelabelTemplate = Replacement;

type CompiledRelabelRegex = Result<{ regex: RelabelRegex }>;

type CompiledPattern = (CompiledRegex & { ok: true })['regex'];

/** Compiles the regex of a relabeling rule. Errors have Go's text. Source: Prometheus's `relabel.NewRegexp`. */
export function compileRelabelRegex(pattern: string): CompiledRelabelRegex {
  const label = compileLabelRegex(pattern);
  if (!label.ok) {
    const compiled = compileExact(pattern);
    return compiled.ok ? label : compiled;
  }
  // Compile the RE2 regex lazily, because a long list of alternatives takes seconds to compile. Only capture groups
  // and multiline values need it.
  let exactRegex: CompiledPattern | null = null;
  const exact = (): CompiledPattern => (exactRegex ??= compileValid(pattern));
  const test = (value: string): boolean => (value.includes('\n') ? exact().testExact(value) : label.regex.test(value));
  const expand: RelabelRegex['expand'] = (value, templates) => {
    if (pattern === DEFAULT_PATTERN) return templates.map((template) => expandReplacement(template, () => value));
    if (!test(value)) return null;
    if (templates.every(isText)) return templates.map(([text = '']) => String(text));
    const matcher = exact().matcher(value);
    if (!matcher.matches()) return null;
    return templates.map((template) => expandReplacement(template, (group) => matcher.group(group)));
  };
  const template = (text: string): RelabelTemplate =>
    text.includes('$') ? parseReplacement(text, exact()) : text === '' ? [] : [text];
  return { ok: true, regex: { pattern, test, expand, template } };
}

function compileExact(pattern: string): CompiledRegex {
  return compileRegex(`^(?s:${pattern})$`);
}

function compileValid(pattern: string): CompiledPattern {
  const compiled = compileExact(pattern);
  if (!compiled.ok) throw new Error(compiled.error);
  return compiled.regex;
}

/** Matches the whole value as group 1. */
export const DEFAULT_PATTERN = '(.*)';

function isText(template: RelabelTemplate): boolean {
  return template.length === 0 || (template.length === 1 && typeof template[0] === 'string');
}
