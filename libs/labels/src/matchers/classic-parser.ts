import { type Result, toFailure } from '@tocsin/go/failure';
import { type CreatedMatcher, createMatcher, goSpace, type Matcher, type MatcherSource, type MatchOp } from './matcher';

export type ParsedList = Result<{ matchers: Matcher[] }>;

// Go's \s contains neither \v nor the Unicode spaces.
const head = /^[\t\n\f\r ]*([a-zA-Z_:][a-zA-Z0-9_:]*)[\t\n\f\r ]*(=~|=|!=|!~)/;
const asciiSpace = /[\t\n\f\r ]/;

/** Parses a list in the classic grammar, without UTF-8 names. Source: Alertmanager `pkg/labels.ParseMatchers`. */
export function parseClassicMatchers(text: string, source?: MatcherSource): ParsedList {
  const matchers: Matcher[] = [];
  for (const segment of splitAtCommas(text.replace(/^\{/, '').replace(/\}$/, ''))) {
    const parsed = parseClassicMatcher(segment, source);
    if (!parsed.ok) return parsed;
    matchers.push(parsed.matcher);
  }
  return { ok: true, matchers };
}

/** Parses one matcher in the classic grammar. Source: Alertmanager `pkg/labels.ParseMatcher`. */
export function parseClassicMatcher(text: string, source?: MatcherSource): CreatedMatcher {
  const parts = head.exec(text);
  if (parts === null) return toFailure(`bad matcher format: ${text}`);
  const [whole, name = '', op = ''] = parts;
  const raw = trim(text.slice(whole.length), asciiSpace);
  if (!raw.isWellFormed()) return toFailure(`matcher value not valid UTF-8: ${raw}`);
  const value = unescapeValue(raw);
  if (value === null) return toFailure(`matcher value contains unescaped double quote: ${raw}`);
  return createMatcher(name, op as MatchOp, value, source);
}

/** Splits at commas outside of quotes. The last segment is trimmed, and removed if it is empty. */
function splitAtCommas(text: string): string[] {
  const segments: string[] = [];
  let start = 0;
  let quoted = false;
  let escaped = false;
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (char === ',' && !quoted) {
      segments.push(text.slice(start, at));
      start = at + 1;
    } else if (char === '"') {
      if (!escaped) quoted = !quoted;
      escaped = false;
    } else if (char !== ',') {
      escaped = char === '\\' && !escaped;
    }
  }
  const last = trim(text.slice(start), goSpace);
  if (last !== '') segments.push(last);
  return segments;
}

/** Removes characters at both ends. A regex anchored at the end would need quadratic time. */
function trim(text: string, space: RegExp): string {
  let from = 0;
  let to = text.length;
  while (from < to && space.test(text.charAt(from))) from++;
  while (from < to && space.test(text.charAt(to - 1))) to--;
  return text.slice(from, to);
}

/** Removes quotes and escapes; null if there is an unexpected quote. */
function unescapeValue(raw: string): string | null {
  const quoted = raw.startsWith('"');
  const body = quoted ? raw.slice(1) : raw;
  let value = '';
  let at = 0;
  for (; at < body.length; at++) {
    const char = body.charAt(at);
    if (char === '"') break;
    const next = body.charAt(at + 1);
    if (char === '\\' && (next === 'n' || next === '"' || next === '\\')) {
      value += next === 'n' ? '\n' : next;
      at++;
    } else {
      value += char;
    }
  }
  // There must be a closing quote at the end if there is an opening one, and none otherwise.
  return at === (quoted ? body.length - 1 : body.length) ? value : null;
}
