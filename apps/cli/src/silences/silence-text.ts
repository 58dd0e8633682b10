import type { Silence } from '@tocsin/api/silences';
import { quote } from '@tocsin/go/text/quote';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import { type Matcher, matcherText } from '@tocsin/labels/matchers/matcher';
import { parseMatcher } from '@tocsin/labels/matchers/parse-matchers';
import { UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput, textTable, timeText } from '../command-line/text-output';

/** A first argument without an operator is the alertname. amtool also does that if the first argument has a syntax error,
 *  and then creates a wrong silence. */
export function matchersFromArguments([first, ...others]: readonly string[]): Matcher[] {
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

/** In the form of `--quiet` and `--output`; the first to expire comes first. */
export function silencesText(flags: FlagValues, silences: readonly Silence[]): string {
  const sorted = [...silences].sort((a, b) => Date.parse(a.endsAt) - Date.parse(b.endsAt));
  if (flags.isOn('quiet')) return sorted.map(({ id }) => `${id}\n`).join('');
  return formatOutput(flags, sorted, silenceTable);
}

/** Source: amtool. */
function silenceTable(silences: readonly Silence[]): string {
  const rows = silences.map(({ id, matchers, endsAt, createdBy, comment }) => [
    id,
    matchers.map((matcher) => matcherText(matcherFromApi(matcher))).join(' '),
    timeText(endsAt),
    createdBy,
    comment,
  ]);
  return textTable([['ID', 'Matchers', 'Ends At', 'Created By', 'Comment'], ...rows]);
}
