import { quote } from '@tocsin/go/text/quote';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { formatMatcher, type Matcher } from '@tocsin/labels/matchers/matcher';
import { describeDifference, type NearMiss } from '@tocsin/labels/matchers/near-miss';
import type { Sentence } from '../sentence';

/**
 * The kinds of hints, most important first. The first hint of an explanation becomes part of its first sentence, unless
 * it is a `note`, which describes something that is probably intended.
 */
export const HINT_KINDS = [
  // A silence, an inhibition rule, or a time interval applies.
  'suppression',
  // A route, a silence, or an inhibition rule nearly applies.
  'route',
  'silence',
  'inhibition',
  // A notification failed or was held back.
  'delivery',
  // A schedule or an escalation policy leaves someone out.
  'on call',
  // A matching silence has expired or hasn't started.
  'time of silence',
  // The alert's rule can't work as written.
  'rule',
  // `group_by` or `repeat_interval` can't work as written.
  'grouping',
  // A setting such as `group_wait` or `send_resolved` delays or omits a notification.
  'setting',
  // A matching route comes after one without `continue`, or is nested in one that doesn't match.
  'skipped route',
  // The alert loses something by staying at a parent route, takes a route only because it lacks a label, or is subject
  // to a misused `continue`.
  'no route',
  'no integrations',
  // A time interval may have been expected to mute the alert.
  'time interval',
  'note',
  // The alert stays at a parent route, and loses nothing by it. This is never shown, but Tocsin checks whether its
  // missing labels were lost on the way, which makes it a `no route`.
  'default route',
] as const;

/** Something that applied to an alert, or nearly did, and that may be the surprise that a user asks about. */
export interface Hint {
  readonly kind: (typeof HINT_KINDS)[number];
  /** Continues "Firing, but", as in `not routed to pager: …`. It starts in lowercase and has no final period. */
  readonly clause: Sentence;
  /** The names of the labels that the clause reports as missing from the alert. */
  readonly missingLabels?: readonly string[];
}

/** The part of a hint's clause that gives the reason. */
export interface HintReason {
  readonly text: string;
  readonly missingLabels: readonly string[];
}

/** Returns, for example, `needs severity="critical", and the alert has severity="Critical" (the case differs)`. */
export function describeNearMiss(nearMiss: NearMiss, alert = 'the alert'): string {
  return `needs ${formatMatcher(nearMiss.matcher)}, and ${alert} has ${describeActual(nearMiss)}`;
}

/** Returns, for example, `env!="prod" doesn't exclude env="Prod" (the case differs)`. */
export function describeMissedExclusion(nearMiss: NearMiss): string {
  return `${formatMatcher(nearMiss.matcher)} doesn't exclude ${describeActual(nearMiss)}`;
}

/**
 * Finds a matcher that matches only because a missing label counts as empty. All `matchers` must match. The reason is,
 * for example, `the alert has no label env, which satisfies env!="prod"`. Null if there is no such matcher.
 */
export function findMatchOfMissingLabel(matchers: readonly Matcher[], labels: Labels): HintReason | null {
  const matcher = matchers.find(({ name, value }) => value !== '' && labelValue(labels, name) === undefined);
  if (matcher === undefined) return null;
  const text = `the alert has no label ${matcher.name}, which satisfies ${formatMatcher(matcher)}`;
  return { text, missingLabels: [matcher.name] };
}

function describeActual({ name, value, difference }: NearMiss): string {
  const where = difference === 'annotation' ? 'the annotation ' : '';
  return `${where}${name}=${quote(value)} (${describeDifference(difference)})`;
}
