import { compareMatchers, createMatcher, type Matcher, type MatchOp } from '@tocsin/labels/matchers/matcher';

/** Matchers as a route or an inhibition rule has them in the configuration file. */
export interface WrittenMatchers {
  /** Deprecated syntax `match`: values by label name. */
  readonly match: Readonly<Record<string, string>>;
  /** Deprecated syntax `match_re`: regexes by label name. */
  readonly matchRe: Readonly<Record<string, string>>;
  readonly matchers: readonly Matcher[];
}

/** The matchers of all three fields, in Alertmanager's order. */
export function allMatchers({ match, matchRe, matchers }: WrittenMatchers): readonly Matcher[] {
  const equal = Object.entries(match).map(([name, value]) => matcher(name, '=', value));
  const like = Object.entries(matchRe).map(([name, pattern]) => {
    // Alertmanager's group keys contain the anchored regex.
    return { ...matcher(name, '=~', pattern), value: `^(?:${pattern})$` };
  });
  return Object.freeze([...equal, ...like, ...matchers].sort(compareMatchers));
}

function matcher(name: string, op: MatchOp, value: string): Matcher {
  const created = createMatcher(name, op, value);
  if (!created.ok) throw new TypeError(`invalid regex in a validated configuration: ${created.error}`);
  return created.matcher;
}
