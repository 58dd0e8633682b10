import { custom, type Decoder, list, map, optional, copyShape, string, withDefault } from '@tocsin/config/decode';
import type { YamlPath } from '@tocsin/config/yaml-document';
import type { TextMap } from '@tocsin/go/maps';
import { quote } from '@tocsin/go/text/quote';
import { isValidLabelName, type LabelNameMode } from '@tocsin/labels/label-set';
import { compileLabelRegex } from '@tocsin/labels/matchers/label-regex';
import {
  compareMatchers,
  createMatcher,
  type Matcher,
  formatMatcher,
  type MatchOp,
} from '@tocsin/labels/matchers/matcher';
import { type MatcherMode, type MatcherWarning, parseMatchers } from '@tocsin/labels/matchers/parse-matchers';

/** How label names and matchers are parsed. */
export interface MatcherOptions {
  readonly matcherMode: MatcherMode;
  /** Called for matchers that are valid but ambiguous. */
  readonly onWarning: (path: YamlPath, message: string) => void;
}

const NO_TEXTS: TextMap = {};

/** Returns which label names are valid in a matcher mode: any UTF-8 name, unless the mode is `classic`. */
export function getLabelNameMode({ matcherMode }: Pick<MatcherOptions, 'matcherMode'>): LabelNameMode {
  return matcherMode === 'classic' ? 'classic' : 'utf8';
}

/** Decodes the deprecated `match` setting: values by label name. It allows only classic label names. */
export const equalities: Decoder<TextMap> = withDefault(
  custom(map(string), (values, report) => {
    for (const name of Object.keys(values)) {
      if (!isValidLabelName(name, 'classic')) report(`invalid label name ${quote(name)}`, [name]);
    }
    return values;
  }),
  NO_TEXTS,
);

/** Decodes the deprecated `match_re` setting: regexes by label name. It allows only classic label names. */
export const regexes: Decoder<TextMap> = withDefault(
  custom(map(optional(string)), (patterns, report) => {
    for (const [name, pattern] of Object.entries(patterns)) {
      if (!isValidLabelName(name, 'classic')) report(`invalid label name ${quote(name)}`, [name]);
      const compiled = pattern === undefined ? null : compileLabelRegex(pattern);
      if (compiled === null) report(`invalid regexp value for ${quote(name)}`, [name]);
      else if (!compiled.ok) report(compiled.error, [name]);
    }
    return patterns as TextMap;
  }),
  NO_TEXTS,
);

/** Creates the decoder for `matchers`, where each string may hold several. The result is sorted as in Alertmanager. */
export function matcherList({ matcherMode, onWarning }: MatcherOptions): Decoder<readonly Matcher[]> {
  const strings = list(string);
  return {
    ...copyShape(strings),
    absent: () => [],
    decode: (place, context) => {
      const before = context.count;
      const matchers: Matcher[] = [];
      for (const [at, text] of (strings.decode(place, context) ?? []).entries()) {
        // The wrong type of this element has been reported already.
        if (text === undefined) continue;
        const path = [...place.path, at];
        const parsed = parseMatchers(text, matcherMode);
        if (!parsed.ok) context.report(context.document.findOffset(path), path, parsed.error + suggestMatcher(text));
        else {
          matchers.push(...parsed.matchers);
          if (parsed.warning) onWarning(path, warningText(text, parsed.warning));
        }
      }
      return context.count > before ? undefined : matchers.sort(compareMatchers);
    },
  };
}

/**
 * Suggests the correct syntax for the common mistakes `name: value` and `name == value`. Returns '' for other texts.
 */
function suggestMatcher(text: string): string {
  const [, name, value] = /^([a-zA-Z_]\w*) *(?::|==)([^{}]*)$/.exec(text.trim()) ?? [];
  if (name === undefined || value === undefined) return '';
  return `, write ${formatMatcher({ name, op: '=', value: value.trim().replace(/^["']|["']$/g, '') })}`;
}

function warningText(matchers: string, warning: MatcherWarning): string {
  const subject = `matchers ${quote(matchers)}`;
  const meant = suggestMatcher(matchers);
  if (meant !== '') return `${subject} compare with a text that begins with "="${meant}`;
  const fix = `write ${quote(warning.suggestion)}, which both grammars read the same way`;
  return warning.kind === 'classic-only'
    ? `${subject} are valid only in the classic grammar (${warning.reason}); ${fix}`
    : `${subject} have different meanings in the classic and the UTF-8 grammar, and the classic one is used; ${fix}`;
}

/** Matchers as a route or an inhibition rule has them in the configuration file. */
export interface WrittenMatchers {
  /** Deprecated syntax `match`: values by label name. */
  readonly match: TextMap;
  /** Deprecated syntax `match_re`: regexes by label name. */
  readonly matchRe: TextMap;
  readonly matchers: readonly Matcher[];
}

/** Combines `match`, `match_re`, and `matchers` into one list, sorted as in Alertmanager. */
export function combineMatchers({ match, matchRe, matchers }: WrittenMatchers): readonly Matcher[] {
  const equal = Object.entries(match).map(([name, value]) => compileValidMatcher(name, '=', value));
  const like = Object.entries(matchRe).map(([name, pattern]) => {
    // Alertmanager's group keys contain the anchored regex.
    return { ...compileValidMatcher(name, '=~', pattern), value: `^(?:${pattern})$` };
  });
  return Object.freeze([...equal, ...like, ...matchers].sort(compareMatchers));
}

/** Compiles a matcher that has passed validation. Throws a `TypeError` if its regex is invalid anyway. */
export function compileValidMatcher(name: string, op: MatchOp, value: string): Matcher {
  const created = createMatcher(name, op, value);
  if (!created.ok) throw new TypeError(`invalid regex in a validated configuration: ${created.error}`);
  return created.matcher;
}
