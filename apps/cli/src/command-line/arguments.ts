import { userInfo } from 'node:os';
import { quote } from '@tocsin/go/text/quote';
import { type Matcher, formatMatcher } from '@tocsin/labels/matchers/matcher';
import { parseMatcher, parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import { type Console, UsageError } from './command';
import type { FlagValues } from './parse-flags';

/**
 * Parses labels given as `name=value` arguments or as `{name="value", …}`. A first argument without `=` is the alert
 * name.
 */
export function parseLabelArguments(args: readonly string[]): Record<string, string> {
  // The shell splits an unquoted `{a="1", b="2"}` into several arguments.
  const isList = args[0]?.startsWith('{') === true;
  const [first = '', ...others] = (isList ? [args.join(' ')] : args).flatMap(splitList);
  const isName = !isList && !parseMatcher(first, 'fallback').ok;
  return parsePairs([isName ? `alertname=${quote(first)}` : first, ...others], 'labels');
}

function splitList(text: string): readonly string[] {
  if (parseMatcher(text, 'fallback').ok) return [text];
  const list = parseMatchers(text, 'fallback');
  return list.ok && list.matchers.length > 0 ? list.matchers.map(formatMatcher) : [text];
}

/**
 * Parses matcher arguments. A first argument without an operator is the alert name. Unlike amtool, it rejects a first
 * argument that has an operator but is malformed, instead of taking it for an alert name.
 */
export function parseMatcherArguments([first, ...others]: readonly string[]): Matcher[] {
  if (first === undefined) return [];
  const hasOperator = /=|!~/.test(first);
  const firstMatcher = hasOperator ? first : `alertname=${quote(first)}`;
  return [firstMatcher, ...others].map((text, index) => {
    const parsed = parseMatcher(text, 'fallback');
    if (!parsed.ok) {
      const expected = 'expected name=value, name!=value, name=~regex or name!~regex';
      throw new UsageError(`matcher ${index + 1}, ${quote(text)}: ${parsed.error}; ${expected}`);
    }
    return parsed.matcher;
  });
}

/** Parses `name=value` pairs. Throws a `UsageError` that refers to them as `what`. */
export function parsePairs(texts: readonly string[], what: 'labels' | 'annotations'): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const parsed = parseMatcher(text, 'fallback');
      if (parsed.ok && parsed.matcher.op === '=') return [parsed.matcher.name, parsed.matcher.value];
      throw new UsageError(`${what} must be specified as name=value pairs: ${text}`);
    }),
  );
}

/**
 * Runs `act` for each ID, printing each `UsageError` and continuing. Returns the exit code, which is 1 if any failed.
 * Rethrows any other error, and then skips the remaining IDs.
 */
export async function forEachId(
  ids: readonly string[],
  console: Console,
  act: (id: string) => Promise<void>,
): Promise<number> {
  let code = 0;
  for (const id of ids) {
    try {
      await act(id);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      console.err(`tocsin: error: ${id}: ${error.message}\n`);
      code = 1;
    }
  }
  return code;
}

/** Returns the operating system's user name, or an empty string if there is none, as in some containers. */
export function getUserName(): string {
  try {
    return userInfo().username;
  } catch {
    return '';
  }
}

/** Returns who makes a change: `--by`, or else the user of this process. Empty if neither is known. */
export function readActor(flags: FlagValues): string {
  return flags.isSet('by') ? flags.text('by') : getUserName();
}

/** Like `readActor`, but throws a `UsageError` if the name is unknown. */
export function requireActor(flags: FlagValues): string {
  const name = readActor(flags);
  if (name === '') throw new UsageError('cannot determine your user name; add --by=NAME');
  return name;
}
