import { isUntilResolved } from '@tocsin/api/silences';
import { isResolved } from '@tocsin/labels/alert';
import type { AlertView } from '../alerts/alert-store';
import { LazyMatcher } from './lazy-matcher';
import type { Silence } from './silence';
import { isMatch } from './silence-index';

type MatcherSets = Silence['matcherSets'];

/** Says whether the alerts of a silence until resolved have all resolved. */
export class UntilResolved {
  /** The firing alert that was found last, by the matchers of the silence. While it fires, no other one has to be looked at. */
  private readonly found = new WeakMap<MatcherSets, string>();

  constructor(private readonly alerts: Pick<AlertView, 'get' | 'values'>) {}

  /** False for all other silences. */
  hasEnded(silence: Pick<Silence, 'annotations' | 'matcherSets'>, nowMs: number): boolean {
    return isUntilResolved(silence) && !this.isAnyFiring(silence.matcherSets, nowMs);
  }

  private isAnyFiring(matcherSets: MatcherSets, nowMs: number): boolean {
    const known = this.alerts.get(this.found.get(matcherSets) ?? '');
    if (known !== undefined && !isResolved(known, nowMs)) return true;
    const sets = matcherSets.map((set) => ({ matchers: set.map((matcher) => new LazyMatcher(matcher)) }));
    for (const alert of this.alerts.values()) {
      if (isResolved(alert, nowMs) || !sets.some((set) => isMatch(set, alert.labels))) continue;
      this.found.set(matcherSets, alert.fingerprint);
      return true;
    }
    return false;
  }
}
