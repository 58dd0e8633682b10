import { ascending } from '@tocsin/common/order';
import { getFiringSinceMs } from '@tocsin/labels/alert';
import { labelValue } from '@tocsin/labels/label-set';
import { getSeverity } from '@tocsin/labels/severity';
import { resolvedText } from '../../storage/alerts/why-resolved';
import { describeFiringState, describeRuleProblem, describeRuleWarnings, hasSurprisingState } from './alert-sentences';
import type { Delivery } from './delivery-explanation';
import { describePaging, type PagingSummary } from './describe-paging';
import type { Explanation } from './explanation';
import { describeStaleConfigs } from './hints/config-hints';
import { type Hint, HINT_KINDS } from './hints/hint';
import { listDeliveryHints } from './hints/list-hints';
import { capitalize, joinSentences, type Sentence, sentence } from './sentence';

/** What a reader sees first and last in an explanation. */
export interface Summary {
  /** The alert's state. Its first sentence names the most likely cause of a surprise, if there is one. */
  readonly lead: Sentence;
  /** What else nearly applied, one sentence each, most important first. */
  readonly notes: readonly Sentence[];
}

/** The hints that only repeat what the sentence about an integration says. They are useful only in the lead. */
const REPEATS: ReadonlySet<Hint['kind']> = new Set(['suppression', 'delivery', 'setting', 'no integrations']);

/** The hints that point to a mistake, and so matter even for an alert that isn't firing. */
const MISTAKES: ReadonlySet<Hint['kind']> = new Set(['route', 'silence', 'inhibition', 'skipped route']);

/**
 * Chooses the first sentence of an explanation. In order of precedence, it is about a configuration that isn't in
 * effect, a problem with the alert's rule or data, or the most important hint. It ends with who is being paged. If an
 * escalation policy is working, that sentence comes before the one about the configuration.
 */
export function summarize(explanation: Explanation, deliveries: readonly Delivery[]): Summary {
  const { configs, earlier, matching, nowMs } = explanation;
  const stale = configs === null ? [] : describeStaleConfigs(configs, earlier === null ? null : nowMs);
  const warnings = describeRuleWarnings(explanation);
  if (matching.length > 0) {
    const problem = describeRuleProblem(explanation);
    const notes = problem === null ? stale : [...stale, sentence`Not firing, but ${problem}.`];
    return { lead: describeFiringState(explanation), notes: [...notes, ...warnings] };
  }
  const hints = [...explanation.hints, ...listDeliveryHints(deliveries)].filter(({ kind }) => kind !== 'default route');
  hints.sort(ascending(({ kind }) => HINT_KINDS.indexOf(kind)));
  const first = chooseLeadingHint(explanation, hints);
  const paging = describePaging(explanation);
  const state = describeState(explanation, first, paging);
  const isPolicyWorking = paging?.isProblem === false && explanation.groups.some(({ effect }) => effect === 'pages');
  const lead = joinSentences(isPolicyWorking ? [state, ...stale] : [...stale, state], ' ');
  const notes = hints.filter((hint) => hint !== first && isWorthNoting(hint, explanation)).map(toSentence);
  notes.push(...(paging?.notes ?? []));
  if (earlier?.reloadedAtMs) {
    const loaded = sentence`The configuration was loaded again at ${{ atMs: earlier.reloadedAtMs }}`;
    notes.push(sentence`${loaded}, so the routes and rules may have been different.`);
  }
  return { lead, notes: [...notes, ...warnings] };
}

function isWorthNoting({ kind, missingLabels = [] }: Hint, { alert, rules }: Explanation): boolean {
  // Until a rule fires, a label that seems to be missing may still come from its series.
  const isGuess = kind === 'no route' && missingLabels.length > 0 && alert === null && rules.kind === 'rules';
  return !isGuess && !REPEATS.has(kind);
}

function chooseLeadingHint(explanation: Explanation, hints: readonly Hint[]): Hint | undefined {
  // If the alert isn't firing, a mistake in its rule is the likely cause. For example, `$value` in a label keeps it
  // pending.
  const ruleHint = explanation.isFiring ? undefined : hints.find(({ kind }) => kind === 'rule');
  if (ruleHint !== undefined) return ruleHint;
  if (hasSurprisingState(explanation)) return undefined;
  // If the evaluator or the timeline can say that the alert isn't firing, that is probably what the user wants to know.
  const { alert, labels, rules, earlier } = explanation;
  const isAboutState = alert === null && (rules.kind === 'rules' || earlier !== null);
  // A heartbeat is often discarded on purpose.
  const isHeartbeat = labelValue(labels, 'alertname') === 'Watchdog' || getSeverity(labels) === 'none';
  const isIntended = ({ kind }: Hint): boolean => kind === 'note' || (kind === 'no integrations' && isHeartbeat);
  return hints.find((hint) => (isAboutState ? MISTAKES.has(hint.kind) : !isIntended(hint)));
}

function describeState(explanation: Explanation, hint: Hint | undefined, paging: PagingSummary | null): Sentence {
  const { alert, isFiring, later, nowMs } = explanation;
  const fullState = describeFiringState(explanation);
  if (alert === null || later !== null) return hint ? sentence`${toSentence(hint)} ${fullState}` : fullState;
  const state = isFiring
    ? sentence`Firing since ${{ atMs: getFiringSinceMs(alert) }}`
    : sentence`Resolved at ${{ atMs: alert.endsAtMs }} (${resolvedText(alert, nowMs) ?? ''})`;
  // The first sentence has one cause. Only a missing page is important enough for a second sentence.
  const missingPage = paging?.isProblem ? sentence` ${toSentence(paging)}` : '';
  if (hint !== undefined) return sentence`${state}, but ${hint.clause}.${missingPage}`;
  if (paging === null || hasSurprisingState(explanation)) return sentence`${fullState}${missingPage}`;
  return sentence`${state}, ${paging.isProblem ? 'but' : 'and'} ${paging.clause}.`;
}

function toSentence({ clause }: Hint | PagingSummary): Sentence {
  return sentence`${capitalize(clause)}.`;
}
