import { toIntegrationName } from '@tocsin/api/timeline';
import { unique } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { labelValue } from '@tocsin/labels/label-set';
import { isUrgentSeverity } from '@tocsin/labels/severity';
import { listSchedules } from '../../on-call/escalations/escalation-text';
import { findPersonOnCall } from '../../on-call/schedules/schedule';
import { describeSuppressions } from './alert-sentences';
import { describeShift } from './describe-shift';
import type { Explanation } from './explanation';
import { formatSetting, type Sentence, sentence } from './sentence';
import type { GroupTrace } from './trace-group';
import type { DeliveredPage, PagingTrace } from './trace-paging';

/** Who is being paged for an alert, or why no one is. */
export interface PagingSummary {
  /** Continues "Firing since 12:00, and". It starts in lowercase and has no final period. */
  readonly clause: Sentence;
  /** Whether someone should probably be paged, but isn't. */
  readonly isProblem: boolean;
  /** Full sentences with what would crowd the clause, such as the shifts of the people who are paged. */
  readonly notes?: readonly Sentence[];
}

/** The maximum number of people, groups, or policies that a summary names. */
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
  const summaries = unsuppressed.flatMap((trace) => {
    const summary = describeGroup(explanation, trace);
    return summary === null ? [] : { ...summary, receiver: trace.group.route.receiver };
  });
  // The clause must not say that no one is reachable while another group pages someone.
  const [first, ...others] = summaries.sort(ascending(({ isProblem }) => isProblem)).slice(0, MAX_NAMED);
  if (first === undefined) return null;
  const otherGroups = others.map(({ receiver, clause }) => sentence`For ${receiver}, ${clause}.`);
  return { ...first, notes: [...otherGroups, ...(first.notes ?? [])] };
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
    return delivered.length === 0 ? null : describeDelivered(explanation, group, paging, delivered);
  }
  const { acknowledgement, delivered, pending, firstStep } = paging;
  if (acknowledgement !== null) {
    const { by, atMs, untilMs } = acknowledgement;
    const until = untilMs === null ? 'it resolves (the acknowledgement has no timeout)' : { atMs: untilMs };
    return fine(sentence`${by} acknowledged it at ${{ atMs }}, so no one is paged until ${until}`);
  }
  if (delivered.length > 0) {
    if (paging.isUnreached) return { clause: [UNREACHABLE], isProblem: true };
    return describeDelivered(explanation, group, paging, delivered);
  }
  if (pending.length > 0) return fine(sentence`the page to ${listNames(pending)} is still being sent`);
  if (firstStep === null || paging.isUnreached) return { clause: [UNREACHABLE], isProblem: true };
  return describeFirstPage(explanation, group, paging);
}

/** Lists each person's first notification up to an earlier time, oldest first. It comes from the timeline. */
function listPastDeliveries({ past }: Explanation, { group }: GroupTrace): DeliveredPage[] {
  const pagesByName = new Map<string, DeliveredPage>();
  for (const { kind, group: groupId, integration, atMs } of past.toReversed()) {
    if (kind !== 'delivered' || groupId !== group.id || integration === undefined) continue;
    const { receiver: name } = toIntegrationName(integration);
    if (name !== group.route.receiver && !pagesByName.has(name)) pagesByName.set(name, { name, atMs });
  }
  return [...pagesByName.values()];
}

/** Says who was paged, with at most one cause of a surprise. The timeline tells how and when each was paged. */
function describeDelivered(
  explanation: Explanation,
  group: GroupTrace,
  paging: PagingTrace,
  delivered: readonly DeliveredPage[],
): PagingSummary {
  const isPast = explanation.earlier !== null;
  const people = delivered.filter(({ name }) => isPerson(explanation, name));
  const pages = people.length > 0 ? people : delivered;
  const names = pages.map(({ name }) => name);
  const only = pages.length === 1 ? pages[0] : undefined;
  const was = only ? 'was' : 'were';
  const verb = people.length > 0 && !isPast ? 'paged' : 'notified';
  const paged = `${listNames(names)} ${isShadow(group) ? 'would have been' : was} ${verb}`;
  const { cause, notes } = describeDuties(explanation, paging, names);
  const wait = isPast ? null : (describeReminder(group, paging) ?? describeNextStep(explanation, paging));
  const time = only ? sentence` at ${{ atMs: only.atMs }}` : [];
  return { clause: sentence`${paged}${cause ?? wait ?? time}`, isProblem: false, notes };
}

/** Says whom the next step pages. Null if a person has been paged and the wait is short. */
function describeNextStep(explanation: Explanation, { delivered, nextStep }: PagingTrace): Sentence | null {
  if (nextStep === null || nextStep.names.length === 0) return null;
  const { names, atMs } = nextStep;
  const isSoon = delivered.some((page) => isPerson(explanation, page.name) && atMs - page.atMs < LONG_WAIT_MS);
  return isSoon ? null : sentence`; the next step is ${listNames(names)} at ${{ atMs }}`;
}

function describeReminder({ group }: GroupTrace, { reminderMs, isOverdue }: PagingTrace): Sentence | null {
  if (reminderMs === null || !isOverdue) return null;
  const setting = formatSetting('repeat_interval', group.route.repeatIntervalMs);
  return sentence`; with no more steps, the next page is at ${{ atMs: reminderMs }} (${setting})`;
}

/** Says who will be paged for an alert that no one has been paged for. */
function describeFirstPage(explanation: Explanation, group: GroupTrace, paging: PagingTrace): PagingSummary {
  const { policy, firstStep, firstStepMs, reassignment } = paging;
  const names = reassignment === null ? (firstStep?.names ?? []) : [reassignment.to];
  const verb = names.some((name) => isPerson(explanation, name)) ? 'paged' : 'notified';
  const paged = `${listNames(names)} ${isShadow(group) ? 'would' : 'will'} be ${verb}`;
  const { cause = [], notes } = describeDuties(explanation, paging, names);
  if (firstStepMs === null || reassignment !== null) {
    return { clause: sentence`${paged} next${cause}`, isProblem: false, notes };
  }
  const afterMs = policy.steps[0]?.afterMs ?? 0;
  const why = afterMs === 0 ? cause : `, because the first step waits (${formatSetting('after', afterMs)})`;
  return { clause: sentence`${paged} at ${{ atMs: firstStepMs }}${why}`, isProblem: false, notes };
}

/**
 * Returns a note about why each person is paged, unless a step names them directly. If there is only one person, `cause`
 * is that of their shift.
 */
function describeDuties(
  { onCall, nowMs, earlier }: Explanation,
  { policy, reassignment }: PagingTrace,
  names: readonly string[],
): { cause: Sentence | undefined; notes: Sentence[] } {
  const duties = names.slice(0, MAX_NAMED).flatMap((name): { note: Sentence; cause?: Sentence | undefined }[] => {
    if (reassignment?.to === name) return [{ note: [`${reassignment.by} reassigned it to ${name}.`] }];
    const schedule = [...listSchedules([policy])].find((one) => findPersonOnCall(one, nowMs) === name);
    if (schedule === undefined) return [];
    const { period, cause } = describeShift(schedule, onCall.liveOverrides ?? [], nowMs);
    return [
      { note: sentence`${name} ${earlier ? 'was' : 'is'} on call in schedule ${schedule.name}${period}.`, cause },
    ];
  });
  return { cause: names.length === 1 ? duties[0]?.cause : undefined, notes: duties.map(({ note }) => note) };
}

/** Returns, for example, `alice, bob, carol, and 2 more`. */
function listNames(names: readonly string[]): string {
  const more = names.length > MAX_NAMED ? [`${names.length - MAX_NAMED} more`] : [];
  return new Intl.ListFormat('en').format([...names.slice(0, MAX_NAMED), ...more]);
}

/** Returns false for a receiver of `alertmanager.yml`, which may be a chat that wakes no one. */
function isPerson({ onCall }: Explanation, name: string): boolean {
  return onCall.people.includes(name);
}

function isShadow({ integrations }: GroupTrace): boolean {
  return integrations.some((integration) => integration.isShadow);
}
