import type { Silence } from '@tocsin/api/silences';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import { matcherText } from '@tocsin/labels/matchers/matcher';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput, textTable, timeText } from '../command-line/text-output';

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
