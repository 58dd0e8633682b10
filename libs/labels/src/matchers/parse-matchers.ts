import { type Result, toFailure } from '@tocsin/go/failure';
import { parseClassicMatcher, parseClassicMatchers, type ParsedList } from './classic-parser';
import { compareMatchers, type Matcher, type MatcherSource, formatMatcher } from './matcher';
import { parseUtf8Matchers } from './utf8-parser';

/**
 * Which matcher grammar to use. `fallback` prefers UTF-8, but uses the classic grammar where the two disagree. Source:
 * Alertmanager's feature flags `classic-mode` and `utf8-strict-mode`.
 */
export type MatcherMode = 'fallback' | 'classic' | 'utf8';

/**
 * A warning that the classic grammar was used, because the UTF-8 grammar rejects the text or reads it differently.
 * `suggestion` is a spelling that both grammars read the same way.
 */
export type MatcherWarning =
  | { kind: 'classic-only'; suggestion: string; reason: string }
  | { kind: 'disagreement'; suggestion: string };

export type ParsedMatchers = Result<{ matchers: readonly Matcher[]; warning?: MatcherWarning }>;

export type ParsedMatcher = Result<{ matcher: Matcher; warning?: MatcherWarning }>;

/** Parses a list of matchers with or without braces, as in the configuration. */
export function parseMatchers(text: string, mode: MatcherMode, source?: MatcherSource): ParsedMatchers {
  if (mode === 'classic') return parseClassicMatchers(text, source);
  if (mode === 'utf8') return parseUtf8Matchers(text, source);
  return preferUtf8(parseUtf8Matchers(text, source), parseClassicMatchers(text, source));
}

/** Parses one matcher, as in API filters and on the command line. */
export function parseMatcher(text: string, mode: MatcherMode, source?: MatcherSource): ParsedMatcher {
  if (mode === 'classic') return parseClassicMatcher(text, source);
  if (text.startsWith('{') || text.endsWith('}')) {
    return toFailure(`unexpected open or close brace: ${text}`);
  }
  const utf8 = exactlyOne(parseUtf8Matchers(text, source));
  if (mode === 'utf8') return single(utf8);
  const classic = parseClassicMatcher(text, source);
  return single(preferUtf8(utf8, classic.ok ? { ok: true, matchers: [classic.matcher] } : classic));
}

/**
 * If both grammars accept a text, but read it differently, the classic one wins. Source: Alertmanager `matcher/compat`.
 */
function preferUtf8(utf8: ParsedList, classic: ParsedList): ParsedMatchers {
  if (!classic.ok) return utf8.ok ? utf8 : classic;
  const suggestion = classic.matchers.map(formatMatcher).join(',');
  if (!utf8.ok) return { ...classic, warning: { kind: 'classic-only', suggestion, reason: utf8.error } };
  if (sameMatchers(utf8.matchers, classic.matchers)) return utf8;
  return { ...classic, warning: { kind: 'disagreement', suggestion } };
}

function sameMatchers(a: readonly Matcher[], b: readonly Matcher[]): boolean {
  return a.length === b.length && a.every((matcher, at) => compareMatchers(matcher, b[at]!) === 0);
}

function exactlyOne(parsed: ParsedList): ParsedList {
  if (!parsed.ok || parsed.matchers.length === 1) return parsed;
  const found = parsed.matchers.length;
  return toFailure(found === 0 ? 'no matchers' : `expected 1 matcher, found ${found}`);
}

function single(parsed: ParsedMatchers): ParsedMatcher {
  if (!parsed.ok) return parsed;
  const { matchers, ...rest } = parsed;
  return { ...rest, matcher: matchers[0]! };
}
