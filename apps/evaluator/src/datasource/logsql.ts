// Reads just enough of LogsQL, the query language of VictoriaLogs, to find a query's time filter and its `stats` pipe.
// Only the server checks the syntax, so nothing here throws.

/** A word, string, or punctuation mark, or a pair of brackets with what they enclose. */
interface Token {
  /** As written, but without the quotes of a string. For brackets, the opening one. */
  readonly text: string;
  readonly start: number;
  readonly end: number;
  readonly isString: boolean;
  /** Null unless the token is a pair of brackets. */
  readonly inner: Token[] | null;
}

const TOKEN = /"(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?|`[^`]*`?|#.*|[<>]=?|[^\s"'`#()[\]{}|:,!<>=]+|\S/g;

/** Splits a query into its filter and its pipes, each of which starts with its `|`. */
function splitIntoStages(expr: string): Token[][] {
  const stages: Token[][] = [[]];
  const open: Token[][] = [];
  for (const { 0: text, index: start } of expr.matchAll(TOKEN)) {
    if (text.startsWith('#')) continue;
    // Brackets need not match, as in the half-open range `[1, 2)`.
    if (')]}'.includes(text)) {
      open.pop();
      continue;
    }
    if (text === '|' && open.length === 0) stages.push([]);
    const isString = /^["'`]/.test(text);
    const inner = '([{'.includes(text) ? [] : null;
    (open.at(-1) ?? stages.at(-1)!).push({
      text: isString ? text.slice(1, -1) : text,
      start,
      end: start + text.length,
      isString,
      inner,
    });
    if (inner !== null) open.push(inner);
  }
  return stages;
}

function isKeyword(token: Token | undefined, ...keywords: readonly string[]): boolean {
  return token !== undefined && !token.isString && keywords.includes(token.text.toLowerCase());
}

/** Returns whether an expression has a `stats` pipe, as every rule on logs does. PromQL and MetricsQL have no pipes. */
export function hasStatsPipe(expr: string): boolean {
  return findStatsPipe(expr) !== undefined;
}

/**
 * Returns whether `_time` filters give the whole query a start and an end. Filters in one side of an `or`, in a
 * subquery, or behind a pipe that changes the lines don't count. Source: vmalert.
 */
export function hasTimeRange(expr: string): boolean {
  const bounds = new Set(listTimeFilters(expr).flatMap(listBounds));
  return bounds.has('start') && bounds.has('end');
}

/** Splits a plain filter such as `_time:5m` off a query, leaving `*` in its place. Null if there is no such filter. */
export function extractTimeDuration(expr: string): { readonly duration: string; readonly rest: string } | null {
  const isPlain = ([, , value, next]: Token[]) => isDuration(value) && !isKeyword(next, 'offset');
  const [field, , value] = listTimeFilters(expr).find(isPlain) ?? [];
  if (field === undefined || value === undefined) return null;
  return { duration: value.text, rest: `${expr.slice(0, field.start)}*${expr.slice(value.end)}` };
}

/** Returns the first four tokens of each `_time` filter that applies to the whole query. */
function listTimeFilters(expr: string): Token[][] {
  const stages = splitIntoStages(expr);
  // VictoriaLogs merges the filter pipes at the start into the query's own filter.
  const isFilterPipe = ([, first, second]: Token[]) =>
    isKeyword(first, 'filter', 'where') || first?.isString || isKeyword(second, ':');
  const end = stages.findIndex((stage, at) => at > 0 && !isFilterPipe(stage));
  const conjunctions = end < 0 ? stages : stages.slice(0, end);
  const filters: Token[][] = [];
  for (const tokens of conjunctions) {
    if (tokens.some((token) => isKeyword(token, 'or'))) continue;
    for (const [at, token] of tokens.entries()) {
      const before = tokens[at - 1];
      if (isKeyword(before, 'not', '!', '-', ':')) continue;
      if (token.text === '_time' && isKeyword(tokens[at + 1], ':')) filters.push(tokens.slice(at, at + 4));
      if (token.text === '(' && token.inner !== null && !isArgumentList(token, before)) conjunctions.push(token.inner);
    }
  }
  return filters;
}

function isArgumentList(brackets: Token, before: Token | undefined): boolean {
  // The filter in `options(global_filter=(…))` applies to the whole query.
  if (before === undefined || isKeyword(before, 'and', 'filter', 'where', 'options', '=')) return false;
  return isKeyword(before, 'in') || before.end === brackets.start;
}

function listBounds([, , first, second]: readonly Token[]): ('start' | 'end')[] {
  if (first === undefined || isKeyword(first, 'day_range', 'week_range', '*')) return [];
  if (isKeyword(first, 'offset')) return ['end'];
  // A duration is an age, so `_time:>5m` means older, and `_time:>2026-01-01` means newer.
  if (isKeyword(first, '>', '>=')) return isDuration(second) ? ['end'] : ['start'];
  if (isKeyword(first, '<', '<=') && !isDuration(second)) return ['end'];
  return ['start', 'end'];
}

function isDuration(token: Token | undefined): boolean {
  return /^[\d.]+[a-z]/.test(token?.text ?? '');
}

/** The functions with which a `stats` pipe can start if it leaves out the word `stats`. */
const STATS_FUNCTION = /^(?:avg|count\w*|histogram|max|median|min|quantile|rate\w*|stddev|sum\w*)$/i;

function findStatsPipe(expr: string): Token[] | undefined {
  const isStats = ([, first, second]: Token[]) =>
    isKeyword(first, 'stats', 'by') || (STATS_FUNCTION.test(first?.text ?? '') && isKeyword(second, '('));
  return splitIntoStages(expr).slice(1).find(isStats);
}

/** The log lines that a query computes its statistics from. */
interface CountedLines {
  /** The query up to its first `stats` pipe. */
  readonly query: string;
  /** The fields that the statistics are grouped by, except for those with buckets, as in `size:10KB`. */
  readonly fields: readonly string[];
}

export function findCountedLines(expr: string): CountedLines {
  const [pipe, ...tokens] = findStatsPipe(expr) ?? [];
  const grouping = tokens.find((token) => !isKeyword(token, 'stats', 'by'))?.inner ?? [];
  const isSeparator = (at: number) => grouping[at] === undefined || isKeyword(grouping[at], ',');
  const fields = grouping.filter((_, at) => isSeparator(at - 1) && isSeparator(at + 1));
  return { query: expr.slice(0, pipe?.start).trim(), fields: fields.map(({ text }) => text) };
}

/** Returns the alert label for a log field, such as `k8s_pod` for `k8s.pod`. Source: vmalert. */
export function toAlertLabelName(field: string): string {
  return field.replace(/^\d|[^\w:]/gu, '_');
}
