import { quote } from '@tocsin/go/text/quote';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import { describeDifference, type NearMiss } from '@tocsin/labels/matchers/near-miss';
import type { Sentence } from '../sentence';

/**
 * The kinds of hints, most important first. The first hint of an explanation becomes part of its first sentence, unless
 * it is a `note`, which describes something that is probably intended.
 */
export const HINT_KINDS = [
  'suppression',
  'route',
  'silence',
  'inhibition',
  'delivery',
  'time of silence',
  'grouping',
  'setting',
  'skipped route',
  'no route',
  'no integrations',
  'note',
] as const;

/** Something that applied to an alert, or nearly did, and that may be the surprise that a user asks about. */
export interface Hint {
  readonly kind: (typeof HINT_KINDS)[number];
  /** Continues "Firing, but", as in `not routed to pager: …`. It starts in lowercase and has no final period. */
  readonly clause: Sentence;
}

/** Returns, for example, `needs severity="critical", and the alert has severity="Critical" (the case differs)`. */
export function describeNearMiss(nearMiss: NearMiss, alert = 'the alert'): string {
  return `needs ${formatMatcher(nearMiss.matcher)}, and ${alert} has ${describeActual(nearMiss)}`;
}

/** Returns, for example, `env!="prod" doesn't exclude env="Prod" (the case differs)`. */
export function describeMissedExclusion(nearMiss: NearMiss): string {
  return `${formatMatcher(nearMiss.matcher)} doesn't exclude ${describeActual(nearMiss)}`;
}

function describeActual({ name, value, difference }: NearMiss): string {
  const where = difference === 'annotation' ? 'the annotation ' : '';
  return `${where}${name}=${quote(value)} (${describeDifference(difference)})`;
}
