import { describeIntegration } from '@tocsin/api/timeline';
import { quote } from '@tocsin/go/text/quote';
import { hasTimedOutWithNoData, NO_DATA } from '@tocsin/labels/alert';
import { ENDED_HINTS } from '../../ingest/ended-on-arrival.service';
import { findRuleAlert, getFiresAtMs } from '../../evaluator-api/rule-lookup';
import { describeFlapping } from '../../on-call/escalations/escalation-text';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { countRecentFirings } from '../../storage/alerts/recent-firings';
import { formatMissedAddresses, formatMissedErrors } from '../../storage/notifications/missed-recipients';
import {
  type AcknowledgementSummary,
  type DeliveredNotification,
  listOpenFingerprints,
} from '../../storage/notifications/notification-record';
import { readSuppressionText } from '../../storage/timeline/alert-events';
import { describeSuppressions } from './alert-sentences';
import {
  asFailing,
  asNotified,
  asNotSent,
  asScheduled,
  asSuppressed,
  asUnknown,
  type DeliveryExplanation,
  type DeliverySubject,
  describePages,
  explainFailedDelivery,
  explainPendingDelivery,
  isAlertListed,
  isAlertOpen,
} from './delivery-explanation';
import type { Explanation, LaterExplanation } from './explanation';
import type { Hint } from './hints/hint';
import { type Sentence, sentence, formatSetting, formatSpan } from './sentence';
import type { GroupTrace, IntegrationTrace, StepTrace } from './trace-group';
import { toWouldHave } from './would-have';

/** Explains why one integration was or wasn't notified. The command line and the web UI show this sentence first. */
export function explainDelivery(
  explanation: Explanation,
  group: GroupTrace,
  integration: IntegrationTrace,
): DeliveryExplanation {
  const { alert, nowMs } = explanation;
  const usual = describeDelivery(explanation, group, integration);
  // An explanation for a later time quotes the current one, which has the warning already.
  const described = explanation.later === null ? addMissedRecipientsWarning(usual, integration) : usual;
  const delivery = integration.isShadow ? { ...described, sentence: toWouldHave(described.sentence) } : described;
  const hint = alert === null ? '' : describeFlapping('The alert', countRecentFirings(alert, nowMs));
  return hint === '' ? delivery : { ...delivery, sentence: sentence`${delivery.sentence} ${hint}` };
}

/** Adds a warning if the last email was delivered, but not to all of its recipients. */
function addMissedRecipientsWarning(delivery: DeliveryExplanation, { record }: IntegrationTrace): DeliveryExplanation {
  const missed = record.lastNotified?.missedRecipients;
  if (delivery.state !== 'notified' || missed === undefined) return delivery;
  const addresses = formatMissedAddresses(missed);
  const error = formatMissedErrors(missed);
  const retry = record.deferred
    ? sentence` Deferred addresses are retried until ${{ atMs: record.deferred.notification.deadlineMs }}.`
    : '';
  return {
    ...delivery,
    sentence: sentence`${delivery.sentence} The mail server did not accept ${addresses}${{ error }}.${retry}`,
    hint: toHint(sentence`emailed to everyone except ${addresses}`),
  };
}

function describeDelivery(
  explanation: Explanation,
  group: GroupTrace,
  integration: IntegrationTrace,
): DeliveryExplanation {
  const { nowMs, alert, isFiring, ended, past, rejection } = explanation;
  const suppression = describeSuppressions(explanation, group);
  if (alert === null && rejection !== null && rejection.labelSets.length > 0) {
    return asNotSent`Not notified: the alert was rejected at ${{ atMs: rejection.atMs }}.`;
  }
  if (alert === null) return explainIfItFired(explanation, group, integration, suppression);
  if (explanation.later !== null) return explainFutureDelivery(explanation.later, group, integration, suppression);
  if (alert.isUnconfirmed) return explainUnconfirmedAlert(alert, isFiring);
  const subject = { nowMs, alert, ended, past, group, integration, suppression };
  const undelivered = explainPendingDelivery(subject);
  if (undelivered !== null) return undelivered;
  if (!isFiring) return explainResolvedAlert(subject);
  const delivery = explainFiringAlert(subject);
  if (group.uncovered.length === 0 || suppression !== null) return delivery;
  return {
    ...delivery,
    sentence: sentence`No one is on call in schedule ${group.uncovered.join(', ')}. ${delivery.sentence}`,
  };
}

/** Explains why nothing is sent for a group that has no integrations to notify. */
export function explainMissingIntegrations({ group: { route }, uncovered }: GroupTrace): DeliveryExplanation {
  if (uncovered.length > 0) return asFailing`Not notified: no one is on call in schedule ${uncovered.join(', ')}.`;
  return {
    ...asNotSent`Not sent: the receiver ${route.receiver} has no integrations.`,
    hint: { kind: 'no integrations', clause: sentence`routed to ${route.receiver}, which has no integrations` },
  };
}

function toHint(clause: Sentence): Hint {
  return { kind: 'delivery', clause };
}

/** Explains that no notification about the alert was sent, and why. */
function explainUnsent(state: DeliveryExplanation['state'], reason: Sentence): DeliveryExplanation {
  return { state, sentence: sentence`Not notified: ${reason}.`, hint: toHint(sentence`not notified: ${reason}`) };
}

/** Explains why an alert from before a long downtime notifies no one, even if it did so before. */
function explainUnconfirmedAlert({ updatedAtMs }: StoredAlert, isFiring: boolean): DeliveryExplanation {
  const reason = sentence`it was last sent at ${{ atMs: updatedAtMs }}, before Tocsin was down for over an hour`;
  if (!isFiring) return asNotSent`Not notified of its timeout: ${reason}.`;
  return {
    ...asNotSent`No notifications until its sender confirms it: ${reason}.`,
    hint: toHint(sentence`waiting for its sender to confirm it after a long downtime`),
  };
}

/** A wait up to this long surprises no one. */
const USUAL_WAIT_MS = 60_000;

/** Explains that the first notification about a firing alert is waiting for its group's timer. */
function explainWaitForFlush(group: GroupTrace, nowMs: number): DeliveryExplanation {
  const waiting = asScheduled`Will be notified ${nextFlush(group, nowMs)}.`;
  if (group.nextFlushMs - nowMs <= USUAL_WAIT_MS) return waiting;
  const clause = sentence`not notified until ${{ atMs: group.nextFlushMs }} (${timerText(group)})`;
  return { ...waiting, hint: { kind: 'setting', clause } };
}

function explainIfItFired(
  { rules, labels, earlier }: Explanation,
  group: GroupTrace,
  { firstPage }: IntegrationTrace,
  suppression: Sentence | null,
): DeliveryExplanation {
  const state = 'not firing';
  const isLater = firstPage !== null && firstPage.afterMs > 0;
  const found = findRuleAlert(rules, labels);
  if (found?.alert.state === 'pending') {
    const firesAt = { atMs: getFiresAtMs(found.rule, found.alert) };
    const next = isLater
      ? `a notification follows if no one acknowledges (${formatSetting('after', firstPage.afterMs)})`
      : `${group.timer === 'group_wait' ? 'the first notification follows' : 'it is sent with its group'} (${timerText(group)})`;
    const then = suppression === null ? sentence`. Then ${next}` : sentence`, and ${suppression}`;
    const until = Object.hasOwn(found.alert.annotations, NO_DATA) ? 'its data is back and "for" has passed' : firesAt;
    return { state, sentence: sentence`Not notified: pending until ${until}${then}.` };
  }
  const time = isLater ? stepText(firstPage) : sentence`at ${{ atMs: group.nextFlushMs }} (${timerText(group)})`;
  const [condition, sent] =
    earlier === null ? ['If it fired now', 'would be sent'] : ['If it had fired then', 'would have been sent'];
  const result =
    suppression === null ? sentence`a notification ${sent} ${time}` : sentence`no notification ${sent}: ${suppression}`;
  return { state, sentence: sentence`${condition}, ${result}.` };
}

/** Explains what will happen at a later time, assuming that the alert is still firing then. */
function explainFutureDelivery(
  { current, unsuppressedMs }: LaterExplanation,
  { group }: GroupTrace,
  integration: IntegrationTrace,
  suppression: Sentence | null,
): DeliveryExplanation {
  const { lastNotified: last } = integration.record;
  const isNotified = last !== null && current.alert !== null && isAlertOpen(last, current.alert);
  const atMs = unsuppressedMs.get(group.id) ?? null;
  if (!isNotified && atMs !== null && atMs > current.nowMs) {
    const { afterMs } = integration.firstPage ?? { afterMs: 0 };
    const when = afterMs > 0 ? stepText({ atMs: atMs + afterMs, afterMs }) : sentence`at ${{ atMs }}`;
    return asScheduled`If it still fires then, a notification will be sent ${when}.`;
  }
  if (suppression !== null) {
    return asSuppressed`If it still fires then, no notification will be sent: ${suppression}.`;
  }
  const currentGroup = current.groups.find((one) => one.group.id === group.id);
  const now = currentGroup?.integrations.find(({ key }) => key === integration.key);
  if (currentGroup !== undefined && now !== undefined) return explainDelivery(current, currentGroup, now);
  return asScheduled`If it still fires then and no one acknowledges, a notification will be sent: ${integration.receiver} is on call.`;
}

function explainFiringAlert(subject: DeliverySubject): DeliveryExplanation {
  const { alert, group, integration, suppression, nowMs } = subject;
  const { lastNotified: last } = integration.record;
  const isNotified = last !== null && isAlertListed(last, last.firing, alert);
  if (suppression !== null) return asSuppressed`${beforeSuppression(subject)}${suppression}.`;
  const waiting = explainWaitForStep(subject);
  if (waiting !== null) return waiting;
  const failed = explainFailedDelivery(subject);
  if (failed !== null) return failed;
  if (!isNotified && integration.isOffDuty) {
    return asNotSent`Not notified: ${integration.receiver} is not on call now.`;
  }
  const wasEverPaged = integration.isOwn || last?.pagedAtMs !== undefined;
  if (!isNotified && !wasEverPaged && group.escalationText.length > 0) {
    return asFailing`Not notified: ${group.escalationText}.`;
  }
  if (!isNotified) return explainWaitForFlush(group, nowMs);
  if (integration.isBeyondMaxAlerts) return explainMaxAlerts(integration, last);
  const { acknowledgement } = group;
  const isKnown = last.acknowledged?.[alert.fingerprint] !== undefined;
  if (acknowledgement !== null && isKnown) {
    return asNotified`Notified. No repeats, because it was ${acknowledgedText(acknowledgement)}.`;
  }
  const wasPaged = !integration.isOwn && !integration.isOffDuty && group.escalationText.length > 0;
  const next = wasPaged ? describePages(subject) : sentence` ${describeNextNotification(subject)}`;
  return asNotified`Notified ${sentText(last)}.${next}`;
}

function sentText({ atMs, fallbackReason }: DeliveredNotification): Sentence {
  const how =
    fallbackReason === undefined ? '' : sentence`, but only with a fallback message${{ error: fallbackReason }}`;
  return sentence`at ${{ atMs }}${how}`;
}

function beforeSuppression({ alert, integration: { record, onMuted } }: DeliverySubject): Sentence {
  const { lastNotified: last } = record;
  if (last === null) return ['Not notified: '];
  const at = { atMs: last.atMs };
  if (isAlertListed(last, last.firing, alert)) return sentence`Notified at ${at}, but not again: `;
  if (onMuted === 'close' && isAlertListed(last, last.resolved, alert)) {
    return sentence`Resolved notification sent at ${at} although it fires (on_muted: close): `;
  }
  return isAlertOpen(last, alert) ? sentence`Notified before ${at}, but not again: ` : ['Not notified: '];
}

function describeNextNotification({ group, integration, nowMs }: DeliverySubject): Sentence {
  const { verdict, nextRepeatMs, receiver, isOffDuty } = integration;
  const { route } = group.group;
  if (isOffDuty && integration.takesOnlyPages) return sentence`No more calls: ${receiver} is not on call now.`;
  if (isOffDuty) return sentence`The next update comes when it resolves: ${receiver} is not on call now.`;
  if (verdict !== 'none' && verdict !== 'repeat interval elapsed') {
    return sentence`Next notification ${nextFlush(group, nowMs)}: ${verdict}.`;
  }
  // An acknowledgement stops all escalation steps, but the route's own webhook keeps getting repeats if it ignores
  // acknowledgements.
  const keepsRepeating = integration.isOwn && integration.ignoresAcknowledgements && !integration.takesOnlyPages;
  if (group.acknowledgement !== null && !keepsRepeating)
    return sentence`No repeats: ${acknowledgedText(group.acknowledgement)}.`;
  if (!group.isStillSent) return ['No repeats until its sender sends the alert again.'];
  if (nextRepeatMs === null) return ['Nothing has changed.'];
  const setting = formatSetting('repeat_interval', route.repeatIntervalMs);
  return sentence`Nothing has changed; next repeat at ${{ atMs: nextRepeatMs }} (${setting}).`;
}

function explainResolvedAlert(subject: DeliverySubject): DeliveryExplanation {
  const { alert, group, integration, suppression, nowMs } = subject;
  const { record, sendResolved, onMuted } = integration;
  const { lastNotified: last } = record;
  const hasNoData = hasTimedOutWithNoData(alert, nowMs);
  const ended = hasNoData ? 'timed out with no data' : 'resolved';
  const notification = hasNoData ? '"No data" notification' : 'Resolved notification';
  const resolved = sentence`it ${ended} at ${{ atMs: alert.endsAtMs }}`;
  const isSent = last !== null && isAlertListed(last, last.resolved, alert);
  if (last === null || !(isSent || isAlertOpen(last, alert))) return explainNeverNotified(subject, resolved);
  if (!sendResolved) {
    const explained = asNotSent`Notified ${firingTime(last, alert)}, but not that ${resolved} (send_resolved: false).`;
    const clause = sentence`${describeIntegration(integration.key)} wasn't notified, because it has send_resolved: false`;
    return { ...explained, hint: { kind: 'setting', clause } };
  }
  if (isSent && integration.isBeyondMaxAlerts) return explainMaxAlerts(integration, last);
  if (isSent) return asNotified`${notification} sent ${sentText(last)}.`;
  const failed = explainFailedDelivery(subject);
  if (failed !== null) return failed;
  if (suppression !== null && onMuted === 'ignore') {
    return asSuppressed`Notified, but not that ${resolved}: ${suppression}.`;
  }
  if (alert.settledIn.includes(group.group.id)) {
    const why = subject.past.map((event) => readSuppressionText(event)).find(Boolean) ?? 'suppressed';
    return asSuppressed`Notified, but not that ${resolved}: it was ${why}.`;
  }
  return asScheduled`${notification} will be sent ${nextFlush(group, nowMs)}.`;
}

/** Says when the receiver was last notified that the alert is firing, as far as the record shows. */
function firingTime(last: DeliveredNotification, alert: StoredAlert): Sentence {
  if (isAlertListed(last, last.firing, alert)) return sentence`at ${{ atMs: last.atMs }}`;
  return last.sentAtMs === undefined
    ? sentence`before ${{ atMs: last.atMs }}`
    : sentence`at ${{ atMs: last.sentAtMs }}`;
}

function explainNeverNotified(subject: DeliverySubject, resolved: Sentence): DeliveryExplanation {
  const { alert, ended, group, integration, suppression } = subject;
  if (ended !== null) {
    const arrival = sentence`it had already ended when it arrived at ${{ atMs: ended.receivedAtMs }}`;
    return explainUnsent('not sent', sentence`${arrival}; ${ENDED_HINTS[ended.because]}`);
  }
  const { lastNotified: last } = integration.record;
  const failed = explainFailedDelivery(subject);
  if (failed !== null) return failed;
  const past = subject.past.filter((event) => event.group === group.group.id);
  const sent = past.find((event) => event.kind === 'delivered' && event.integration === integration.key);
  if (sent !== undefined) return asNotified`Last notified at ${{ atMs: sent.atMs }}.`;
  const why = past.map((event) => readSuppressionText(event)).find(Boolean);
  if (why) return explainUnsent('suppressed', sentence`${resolved} while it was ${why}`);
  if (suppression !== null) return asSuppressed`Not notified: ${resolved}, and is ${suppression}.`;
  if (past.length === 0 && last !== null && last.atMs >= alert.startsAtMs) {
    return asUnknown`Unknown: its record was replaced by the group's notification at ${{ atMs: last.atMs }}.`;
  }
  const { groupWaitMs, groupIntervalMs } = group.group.route;
  const { afterMs } = integration.firstPage ?? { afterMs: 0 };
  const groupTimer =
    last === null ? { name: 'group_wait', timerMs: groupWaitMs } : { name: 'group_interval', timerMs: groupIntervalMs };
  const { name, timerMs } = afterMs > 0 ? { name: 'after', timerMs: afterMs } : groupTimer;
  const isShort = alert.endsAtMs - alert.startsAtMs <= timerMs + (afterMs > 0 ? groupWaitMs : 0);
  const reason = isShort
    ? sentence`${resolved}, before a notification was due (${formatSetting(name, timerMs)})`
    : sentence`${resolved} before a notification was sent`;
  // It is normal that an alert resolves before a later step of the escalation policy.
  if (!integration.isOwn && afterMs > 0) return asNotSent`Not notified: ${reason}.`;
  return explainUnsent('not sent', reason);
}

function explainMaxAlerts(
  { maxAlerts }: IntegrationTrace,
  { atMs, firing, resolved }: DeliveredNotification,
): DeliveryExplanation {
  const total = firing.length + resolved.length;
  const explained = asNotSent`Not sent: the notification at ${{ atMs }} lists only ${maxAlerts} of ${total} alerts (max_alerts: ${maxAlerts}).`;
  return { ...explained, hint: toHint(sentence`cut from its notification (max_alerts: ${maxAlerts})`) };
}

/** Returns, for example, `at 12:00:30, in 9s (group_wait 30s)`. */
function nextFlush(group: GroupTrace, nowMs: number): Sentence {
  const atMs = group.nextFlushMs;
  const wait = atMs - nowMs < 1_000 ? 'now' : sentence`at ${{ atMs }}, in ${formatSpan(atMs - nowMs)}`;
  return sentence`${wait} (${timerText(group)})`;
}

function timerText({ timer, group: { route } }: GroupTrace): string {
  switch (timer) {
    case 'group_wait':
      return formatSetting(timer, route.groupWaitMs);
    case 'group_interval':
      return formatSetting(timer, route.groupIntervalMs);
    case 'resolved_wait':
      return formatSetting(timer, route.resolvedWaitMs ?? 0);
    case 'end of suppression':
      return 'another alert of the group is no longer suppressed then';
    case 'end of acknowledgement':
      return 'the acknowledgement of another alert times out then';
    case 'escalation':
      return 'the next escalation step runs then';
    case 'import':
      return 'alerts that began before the import from Alertmanager are held back until then';
  }
}

/** Explains that a person is waiting for their step of the escalation policy. Returns null if they aren't. */
function explainWaitForStep({ group, integration, nowMs }: DeliverySubject): DeliveryExplanation | null {
  const { isOwn, firstPage, record } = integration;
  if (isOwn || listOpenFingerprints(record.lastNotified).length > 0) return null;
  if (group.acknowledgement !== null) {
    return asSuppressed`Not notified: ${acknowledgedText(group.acknowledgement)}.`;
  }
  if (firstPage === null || firstPage.afterMs === 0) return null;
  const inTime = formatSpan(firstPage.atMs - nowMs);
  return asScheduled`Will be notified ${stepText(firstPage, `, in ${inTime},`)}.`;
}

/** Returns, for example, `at 12:10:30 if no one acknowledges (after 10m)`. */
function stepText({ atMs, afterMs }: StepTrace, inTime = ''): Sentence {
  return sentence`at ${{ atMs }}${inTime} if no one acknowledges (${formatSetting('after', afterMs)})`;
}

/** Returns, for example, `acknowledged by bob at 12:12:30: "looking at it"`. */
function acknowledgedText({ by, atMs, note, untilMs }: AcknowledgementSummary): Sentence {
  const until = untilMs === null ? '' : sentence`, until ${{ atMs: untilMs }}`;
  return sentence`acknowledged by ${by} at ${{ atMs }}${until}${note === '' ? '' : `: ${quote(note)}`}`;
}
