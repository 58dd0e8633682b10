import type { FailedReload } from '@tocsin/api/reloads';
import type { HealthText, Member, Sender } from '@tocsin/api/health';
import type { ShadowReport } from '@tocsin/api/shadow';
import { sumBy } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { type CheckResult, describeHost, type Finding, formatNames, toPendingResult, toResult } from './check-result';

/**
 * Checks that every regular sender is on time. Without senders, there is no result if alerts have another source, such
 * as rules. Otherwise the check is pending, because nothing shows that an alert would arrive.
 */
export function checkSenders(senders: readonly Omit<Sender, 'history'>[], hasOtherSource: boolean): CheckResult[] {
  const latest = findLatestTime(senders.map(({ lastAlertAt }) => lastAlertAt));
  if (latest === undefined) {
    return hasOtherSource ? [] : [toPendingResult('senders', 'None yet', ['No alert has arrived'])];
  }
  const detail = ['Last alert ', { ago: latest }];
  const regular = senders.filter(({ state }) => state !== 'irregular');
  const late = regular.filter(({ state }) => state === 'late');
  const awaited = regular.filter(({ state }) => state === 'awaited');
  if (late.length > 0) {
    return [toResult('senders', `${late.length} of ${regular.length} late`, detail, late.map(describeLateSender))];
  }
  if (awaited.length > 0) return [toPendingResult('senders', `Waiting for ${awaited.length}`, detail)];
  const summary = regular.length === 0 ? 'None sends regularly' : `${regular.length} of ${regular.length} on time`;
  return [toResult('senders', summary, detail)];
}

/** Returns the latest of some RFC 3339 times in UTC, or undefined if there are none. */
function findLatestTime(times: readonly string[]): string | undefined {
  return times.toSorted().at(-1);
}

function describeLateSender({ name, lastAlertAt, heartbeat }: Omit<Sender, 'history'>): Finding {
  const interval = formatPrometheusDuration(heartbeat?.intervalMs ?? 0);
  const detail = ['Nothing has arrived since ', { time: lastAlertAt }, `. It usually sends every ${interval}.`];
  return { status: 'critical', title: `${name} has stopped sending`, detail, sender: name };
}

/** What a shadow knows about its connection to Alertmanager. */
export type ShadowFacts = Pick<ShadowReport, 'isReachable' | 'checkedAt'>;

/** Checks that a shadow can read Alertmanager, which takes the place of its senders. */
export function checkAlertmanager({ isReachable, checkedAt }: ShadowFacts): CheckResult {
  const lastRead = ['Last read ', { ago: checkedAt }];
  if (isReachable) return toResult('senders', 'Following Alertmanager', lastRead);
  const detail = ['Nothing has been compared since ', { time: checkedAt }, '. Open Comparison to see the error.'];
  const finding: Finding = { status: 'critical', title: "The shadow can't read Alertmanager", detail };
  return toResult('senders', 'Alertmanager unreachable', lastRead, [finding]);
}

/** Checks that the last reload of every member succeeded. */
export function checkConfiguration(members: readonly Member[]): CheckResult {
  const reports = members.flatMap(({ report, role }) => (report === undefined ? [] : [{ ...report, role }]));
  const failed = reports.flatMap(({ reload: { failure, loadedAt }, hostname, role }) => {
    return failure === undefined ? [] : [{ failure, loadedAt, hostname, role }];
  });
  const latest = failed.toSorted((a, b) => a.failure.at.localeCompare(b.failure.at)).at(-1);
  if (latest === undefined) {
    const loadedAt = findLatestTime(reports.map(({ reload }) => reload.loadedAt));
    return toResult('configuration', 'Loaded', loadedAt === undefined ? [] : ['Since ', { time: loadedAt }]);
  }
  const isCluster = new Set(members.map(({ name }) => name)).size > 1;
  const where = isCluster ? ` on ${formatNames(failed.map(({ role, hostname }) => `${role} ${hostname}`))}` : '';
  const detail: HealthText = [
    `${describeReloadError(latest.failure)} The configuration from `,
    { time: latest.loadedAt },
    ' is still in effect.',
  ];
  const finding: Finding = { status: 'warning', title: `The last reload failed${where}`, detail };
  return toResult('configuration', 'Reload failed', ['At ', { time: latest.failure.at }], [finding]);
}

function describeReloadError({ location }: FailedReload): string {
  if (location === undefined) return 'Your changes were rejected.';
  return `${location.file.split('/').at(-1)} has an error in line ${location.line}.`;
}

/** What a notifier knows about its notifications. */
export interface DeliveryFacts {
  /** The number of notifications that Tocsin has given up on, and that no one has retried or dismissed. */
  readonly failed: number;
  /** Whether a retry is known to send something. After a flood, not all of them are checked. */
  readonly canRetry: boolean;
  readonly receivers: {
    /** The receivers and people with a failed or delayed notification, sorted by name. */
    readonly failing: readonly string[];
    /** The number of receivers without one. Null after a flood of failures, when `failing` may be incomplete. */
    readonly working: number | null;
  };
  /** The integrations that have notifications waiting after a failed attempt, with the error of that attempt. */
  readonly retrying: readonly { readonly integration: string; readonly error: string }[];
  /** The keys of the groups whose deliveries repeatedly didn't finish in the last hour, latest first. */
  readonly unfinishedGroups: readonly string[];
  /** The phones for which a call is waiting because of their rate limit. */
  readonly waitingPhones: readonly string[];
  /** RFC 3339. Null if the history has no delivered notification. */
  readonly deliveredAt: string | null;
  /** If true, `retrying`, `unfinishedGroups`, and `deliveredAt` may be out of date. Default: false. */
  readonly isHistoryUnreadable?: boolean;
}

/** Checks that notifications arrive. `facts` is null if the state can't be read. */
export function checkNotifications(facts: DeliveryFacts | null): CheckResult {
  if (facts === null) return toPendingResult('notifications', 'Unknown', ["The state can't be read"]);
  const { failed, retrying, unfinishedGroups, waitingPhones, deliveredAt } = facts;
  const findings: Finding[] = [];
  if (failed > 0) {
    const advice = facts.canRetry
      ? 'Tocsin has stopped retrying. Fix the receiver, and then retry or dismiss the notifications.'
      : 'Fix the receiver, and then dismiss the notifications that have nothing left to send.';
    const detail = [`${describeReceivers(facts.receivers)} ${advice}`];
    findings.push({ status: 'warning', title: `${formatCount(failed, 'notification')} failed`, detail });
  }
  const [first] = retrying;
  if (first !== undefined) {
    const title = `Notifications to ${formatNames(retrying.map(({ integration }) => integration))} are delayed`;
    const receivers = failed === 0 ? `${describeReceivers(facts.receivers)} ` : '';
    findings.push({
      status: 'warning',
      title,
      detail: [`${receivers}Tocsin is retrying after this error: ${first.error}`],
    });
  }
  if (unfinishedGroups.length > 0) {
    const title = `Notifications for ${formatNames(unfinishedGroups)} did not finish in several attempts`;
    const detail = ['Tocsin switched to the fallback message. Check the log for crashes and for Redis errors.'];
    findings.push({ status: 'warning', title, detail });
  }
  const lastDelivery = deliveredAt === null ? ['None delivered recently'] : ['Last delivered ', { ago: deliveredAt }];
  const detail = facts.isHistoryUnreadable ? ["The history can't be read"] : lastDelivery;
  if (failed > 0) return toResult('notifications', `${failed} failed`, detail, findings);
  if (first !== undefined) return toResult('notifications', 'Retrying', detail, findings);
  if (unfinishedGroups.length > 0) return toResult('notifications', 'Fallback messages', detail, findings);
  if (facts.isHistoryUnreadable) return toPendingResult('notifications', 'Unknown', detail);
  if (waitingPhones.length > 0) {
    return toResult('notifications', 'A call is waiting', [
      `Waiting for the rate limit of ${formatNames(waitingPhones)}`,
    ]);
  }
  return toResult('notifications', deliveredAt === null ? 'No failures' : 'All delivered', detail);
}

const MAX_NAMED_RECEIVERS = 10;

function describeReceivers({ failing, working }: DeliveryFacts['receivers']): string {
  const sentences =
    failing.length === 0 ? [] : [`Failing: ${formatNames(failing, failing.length, MAX_NAMED_RECEIVERS)}.`];
  if (working === null) sentences.push('There are too many failures to tell whether the other receivers work.');
  else if (working > 0)
    sentences.push(`${formatCount(working, 'other receiver')} ${working === 1 ? 'has' : 'have'} no failures.`);
  return sentences.join(' ');
}

/** A connection for button presses that fails. `service` is a name such as `Slack`. */
export interface ChatFailure {
  readonly service: string;
  readonly error: string;
}

/** Checks that button presses can arrive over the notifier's own connections. Returns a result only if they can't. */
export function checkButtons(failures: readonly ChatFailure[]): CheckResult[] {
  if (failures.length === 0) return [];
  const findings = failures.map(({ service, error }): Finding => ({
    status: 'warning',
    title: `Buttons in ${service} may not work`,
    detail: [`Acknowledge in the web UI instead. This notifier is reconnecting after this error: ${error}`],
  }));
  return [toResult('buttons', 'Not connected', ['Notifications are not affected'], findings)];
}

/** Checks that alerts fit into memory. Returns a result only if `TocsinMemoryFull` is firing, with this summary. */
export function checkMemory(floodSummary: string | null): CheckResult[] {
  if (floodSummary === null) return [];
  const detail = ['They have used up their share of the memory. Stop the flood, or give Tocsin more memory.'];
  const finding: Finding = { status: 'critical', title: floodSummary, detail };
  return [toResult('memory', 'No room for a flood', ['Existing alerts still update'], [finding])];
}

/**
 * Checks that the state is stored. Returns a result only if it isn't. `redisUnavailableSince` is RFC 3339, and
 * `writeProblem` says why the disk can't be written.
 */
export function checkStorage(
  redisUnavailableSince: string | null,
  writeProblem: string | null,
  isHistoryUnreadable: boolean,
): CheckResult[] {
  if (redisUnavailableSince !== null) {
    const since = { time: redisUnavailableSince };
    const detail = [
      'Notifications may be late or duplicated since ',
      since,
      '. New silences and acknowledgements apply only on the notifier that receives them. Check Redis.',
    ];
    const finding: Finding = { status: 'warning', title: 'Redis is unavailable', detail };
    return [toResult('storage', 'Redis unavailable', ['Since ', since], [finding])];
  }
  if (writeProblem === null) return isHistoryUnreadable ? [describeUnreadableHistory()] : [];
  // The details after the colon can reveal file paths. They are in the log.
  const detail = [`New silences and acknowledgements are lost at the next restart: ${writeProblem.split(':')[0]}.`];
  const finding: Finding = { status: 'warning', title: "The state can't be saved", detail };
  return [toResult('storage', 'Not saved', ['State is kept in memory only'], [finding])];
}

function describeUnreadableHistory(): CheckResult {
  const detail = [
    'New events and audit entries may be lost, and backups may fail. Check the log, and that Tocsin may access history.sqlite or its Redis keys.',
  ];
  const finding: Finding = { status: 'warning', title: "The history can't be read", detail };
  return toResult('storage', 'History unreadable', ['Notifications are not affected'], [finding]);
}

/** Checks that no member depends on the others to do its work. Returns a result only if one does. */
export function checkCluster(members: readonly Member[]): CheckResult[] {
  const findings = members.flatMap((member): Finding[] => {
    const fault = member.report?.fault;
    if (fault === undefined) return [];
    const title = `The ${member.role} on ${describeHost(member, members)} can't ${fault.task}`;
    const detail = ['It has been failing since ', { time: fault.since }, `. Last error: ${fault.error}`];
    return [{ status: 'warning', title, detail }];
  });
  if (findings.length === 0) return [];
  return [
    toResult('cluster', `${findings.length} of ${members.length} failing`, ['Other members are covering'], findings),
  ];
}

/** Checks that no member has had an unhandled error. Returns a result only if one has. */
export function checkProcesses(members: readonly Member[]): CheckResult[] {
  const affected = members.flatMap(({ role, report }) => {
    return report?.unhandledErrors ? [{ name: `${role} ${report.hostname}`, errors: report.unhandledErrors }] : [];
  });
  if (affected.length === 0) return [];
  const total = sumBy(affected, ({ errors }) => errors);
  const errors = formatCount(total, 'unhandled error');
  const names = formatNames(affected.map(({ name }) => name));
  const detail = [`Background work may have stopped after ${errors}. Save the log, and restart ${names}.`];
  const finding: Finding = { status: 'warning', title: 'Tocsin needs a restart', detail };
  return [toResult('processes', 'Restart needed', [errors], [finding])];
}
