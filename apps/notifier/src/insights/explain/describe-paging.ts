import { toIntegrationName } from '@tocsin/api/timeline';
import { unique } from '@tocsin/common/collections';
import { labelValue } from '@tocsin/labels/label-set';
import { isUrgentSeverity } from '@tocsin/labels/severity';
import { listSchedules } from '../../on-call/escalations/escalation-text';
import { findPersonOnCall } from '../../on-call/schedules/schedule';
import { describeSuppressions } from './alert-sentences';
import { describeShift } from './describe-shift';
import type { Explanation } from './explanation';
import { formatSetting, joinSentences, type Sentence, sentence } from './sentence';
import type { GroupTrace } from './trace-group';
import type { DeliveredPage, PagingTrace } from './trace-paging';

/** Who is being paged for an alert, or why no one is. */
export interface PagingSummary {
  /** Continues "Firing since 12:00, and". It starts in lowercase and has no final period. */
  readonly clause: Sentence;
  /** Whether someone should probably be paged, but isn't. */
  readonly isProblem: boolean;
}

/** The maximum number of pages, groups, or policies that the clause names. */
const MAX_NAMED = 3;

const UNREACHABLE = 'no one in the escalation policy is reachable';

/** A step that comes this long after the latest page is mentioned, because it looks as if nothing escalates. */
const LONG_WAIT_MS = 3_600_000;

/**
 * Says who is being paged for a firing alert, or why no one is. Returns null if Tocsin doesn't handle the paging, if
 * the alert is suppressed, or if the configuration has been replaced since the time in question.
 */
export function describePaging(explanation: Explanation): PagingSummary | null {
  const { isFiring, later, earlier, groups } = explanation;
  if (!isFiring || later !== null || earlier?.reloadedAtMs) return null;
  const unsuppressed = groups.filter((group) => describeSuppressions(explanation, group) === null);
  if (unsuppressed.length === 0) return null;
  if (groups.every(({ effect }) => effect !== 'pages')) return explainMissingPolicy(explanation);
  const summaries = unsuppressed.flatMap((group) => describeGroup(explanation, group) ?? []).slice(0, MAX_NAMED);
  if (summaries.length === 0) return null;
  const clauses = summaries.map(({ clause }) => clause);
  return { clause: joinSentences(clauses, '; '), isProblem: summaries.every(({ isProblem }) => isProblem) };
}

/** Says why no escalation policy applies. Returns null if the installation doesn't use on-call. */
function explainMissingPolicy({ onCall, configs, groups, labels }: Explanation): PagingSummary | null {
  const problem = (why: string): PagingSummary => ({ clause: [`no one is paged, because ${why}`], isProblem: true });
  const policies = [...onCall.escalationPolicies.keys()];
  if (policies.length === 0) {
    const file = configs?.unloadedOnCallFile;
    if (file) return problem(`Tocsin was started without --oncall.file, so ${file} is not loaded`);
    return onCall.schedules.length > 0 ? problem('the on-call file has no escalation_policies') : null;
  }
  const receivers = unique(groups.map(({ group }) => group.route.receiver)).slice(0, MAX_NAMED);
  const routed = new Set(Array.from(onCall.routes.byId.values(), ({ receiver }) => receiver));
  const unused = policies.filter((name) => !routed.has(name));
  const isProblem = isUrgentSeverity(labelValue(labels, 'severity')) || unused.length === policies.length;
  const person = receivers.find((name) => onCall.people.includes(name));
  if (person !== undefined) {
    return {
      clause: [`it goes directly to the person ${person}, so no schedule or escalation policy applies`],
      isProblem,
    };
  }
  if (!isProblem) return { clause: [`it goes to ${receivers.join(' and ')}, where no one is paged`], isProblem };
  const lacks =
    receivers.length === 1 ? `the receiver ${receivers.join()} has` : `the receivers ${receivers.join(' and ')} have`;
  const others =
    unused.length > 0
      ? `, and no route leads to ${unused[0]}, which has one`
      : `, unlike ${policies.slice(0, MAX_NAMED).join(', ')}`;
  return problem(`${lacks} no escalation policy${others}`);
}

function describeGroup(explanation: Explanation, group: GroupTrace): PagingSummary | null {
  const { paging } = group;
  if (paging === null) return null;
  const fine = (clause: Sentence): PagingSummary => ({ clause, isProblem: false });
  if (explanation.earlier !== null) {
    const delivered = listPastDeliveries(explanation, group);
    return delivered.length === 0 ? null : fine(describeDelivered(explanation, group, paging, delivered, 'notified'));
  }
  const { acknowledgement, delivered, pending, firstStep } = paging;
  if (acknowledgement !== null) {
    const { by, atMs, untilMs } = acknowledgement;
    const until = untilMs === null ? 'it resolves (the acknowledgement has no timeout)' : { atMs: untilMs };
    return fine(sentence`${by} acknowledged it at ${{ atMs }}, so no one is paged until ${until}`);
  }
  if (delivered.length > 0) {
    const pages = describeDelivered(explanation, group, paging, delivered, 'paged');
    if (paging.isUnreached) return { clause: sentence`${UNREACHABLE}; ${pages}`, isProblem: true };
    return fine(sentence`${pages}${describeNextStep(explanation, paging)}${describeReminder(group, paging)}`);
  }
  if (pending.length > 0) return fine(sentence`the page to ${listNames(pending)} is still being sent`);
  if (firstStep === null || paging.isUnreached) return { clause: [UNREACHABLE], isProblem: true };
  return fine(describeFirstPage(explanation, group, paging));
}

/** Lists each person's first notification up to an earlier time, oldest first. It comes from the timeline. */
function listPastDeliveries({ past }: Explanation, { group }: GroupTrace): DeliveredPage[] {
  const pagesByName = new Map<string, DeliveredPage>();
  for (const { kind, group: groupId, integration, atMs } of past.toReversed()) {
    if (kind !== 'delivered' || groupId !== group.id || integration === undefined) continue;
    const { receiver: name, name: contact } = toIntegrationName(integration);
    if (name !== group.route.receiver && !pagesByName.has(name))
      pagesByName.set(name, { name, atMs, contacts: [contact] });
  }
  return [...pagesByName.values()];
}

/** Returns, for example, `alice was paged by ntfy at 12:00:30 (on call in schedule db), and bob by email at 12:10:30`. */
function describeDelivered(
  explanation: Explanation,
  group: GroupTrace,
  paging: PagingTrace,
  delivered: readonly DeliveredPage[],
  verb: 'paged' | 'notified',
): Sentence {
  const was = isShadow(group) ? 'would have been' : 'was';
  const named = delivered.slice(0, MAX_NAMED);
  const verbs = named.map(({ name }) => (isPerson(explanation, name) ? verb : 'notified'));
  const pages = named.map(({ name, atMs, contacts }, index) => {
    const how = `${verbs[index] === verbs[index - 1] ? '' : ` ${was} ${verbs[index]}`} by ${contacts.join(' and ')}`;
    return sentence`${name}${how} at ${{ atMs }}${describeDuty(explanation, paging, name)}`;
  });
  return joinNamed(pages, delivered.length, ', and ');
}

/** Says whom the next step pages, but only if no person has been paged yet, or if the wait is long. */
function describeNextStep(explanation: Explanation, { delivered, nextStep }: PagingTrace): Sentence {
  if (nextStep === null || nextStep.names.length === 0) return [];
  const { names, atMs } = nextStep;
  const isSoon = delivered.some((page) => isPerson(explanation, page.name) && atMs - page.atMs < LONG_WAIT_MS);
  return isSoon ? [] : sentence`; the next step is ${listNames(names)} at ${{ atMs }}`;
}

function describeReminder({ group }: GroupTrace, { reminderMs, isOverdue }: PagingTrace): Sentence {
  if (reminderMs === null || !isOverdue) return [];
  const setting = formatSetting('repeat_interval', group.route.repeatIntervalMs);
  return sentence`; the escalation policy has no more steps, so the next page is at ${{ atMs: reminderMs }} (${setting})`;
}

/** Says who will be paged for an alert that no one has been paged for. */
function describeFirstPage(explanation: Explanation, group: GroupTrace, paging: PagingTrace): Sentence {
  const { policy, firstStep, firstStepMs, reassignment } = paging;
  const names = reassignment === null ? (firstStep?.names ?? []) : [reassignment.to];
  const people = names.slice(0, MAX_NAMED).map((name) => sentence`${name}${describeDuty(explanation, paging, name)}`);
  const verb = names.some((name) => isPerson(explanation, name)) ? 'paged' : 'notified';
  const paged = sentence`${joinNamed(people, names.length)} ${isShadow(group) ? 'would' : 'will'} be ${verb}`;
  if (firstStepMs === null || reassignment !== null) return sentence`${paged} next`;
  const afterMs = policy.steps[0]?.afterMs ?? 0;
  const why = afterMs === 0 ? '' : `, because the first step waits (${formatSetting('after', afterMs)})`;
  return sentence`${paged} at ${{ atMs: firstStepMs }}${why}`;
}

/** Returns why a person is paged, in parentheses after a space. Empty if a step names the person directly. */
function describeDuty({ onCall, nowMs }: Explanation, { policy, reassignment }: PagingTrace, name: string): Sentence {
  if (reassignment?.to === name) return [` (reassigned by ${reassignment.by})`];
  const schedule = [...listSchedules([policy])].find((one) => findPersonOnCall(one, nowMs) === name);
  return schedule === undefined ? [] : sentence` (${describeShift(schedule, onCall.liveOverrides ?? [], nowMs)})`;
}

/** Returns, for example, `alice and bob and carol and 2 more`. */
function listNames(names: readonly string[]): Sentence {
  const named = names.slice(0, MAX_NAMED).map((name) => [name]);
  return joinNamed(named, names.length);
}

/** Joins the first items of a list of `count` items, and says how many were left out. */
function joinNamed(named: readonly Sentence[], count: number, separator = ' and '): Sentence {
  return joinSentences(count > named.length ? [...named, [`${count - named.length} more`]] : named, separator);
}

/** Returns false for a receiver of `alertmanager.yml`, which may be a chat that wakes no one. */
function isPerson({ onCall }: Explanation, name: string): boolean {
  return onCall.people.includes(name);
}

function isShadow({ integrations }: GroupTrace): boolean {
  return integrations.some((integration) => integration.isShadow);
}
