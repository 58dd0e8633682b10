/** Errors about fields and types name the Go type in Prometheus and Alertmanager, and what to write in Tocsin. */
const KINDS: readonly (readonly [RegExp, string])[] = [
  [/field (\S+) not found in type .*/g, 'unknown: $1'],
  [/unknown field "(.*?)".*|"(\S+)" belongs below .*/g, 'unknown: $1$2'],
  [/(?:field|key) "?([^\s"]+)"? already set in .*/g, 'repeated: $1'],
  [/"(\S+)" is already set in line \d+/g, 'repeated: $1'],
  // What to write instead.
  [/[,:] write .*/g, ''],
  [/cannot unmarshal .*|expected (?:a |true or false).*, got .*/g, 'wrong type'],
];

/** Maps both programs' messages for the same mistake to one text. Other messages are returned unchanged. */
export function classifyMistake(message: string): string {
  return KINDS.reduce((text, [words, kind]) => text.replace(words, kind), message);
}
