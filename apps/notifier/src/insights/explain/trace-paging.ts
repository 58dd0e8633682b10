import type { FlushContext } from '../../dispatch/flush-steps/flush';
import { filterOpenAlerts } from '../../dispatch/flush-steps/notify-of-changes';
import { findReassignment, type Reassignment } from '../../on-call/acknowledgements/reassignment';
import { findNextStep } from '../../on-call/escalations/advance-escalation';
import { listCurrentSteps } from '../../on-call/escalations/escalate';
import type { EscalationContext } from '../../on-call/escalations/escalation-flush';
import { findRepeatPageMs, isResponseOverdue } from '../../on-call/escalations/exhausted-escalation';
import { getPageOutcome, hasAccepted } from '../../on-call/escalations/page-outcomes';
import type { EscalationPolicy, ResolvedStep } from '../../on-call/policies/escalation-policy';
import type { Route } from '../../routing/route';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import type { Page } from '../../storage/notifications/escalation';
import { type AcknowledgementSummary, NO_RECORD } from '../../storage/notifications/notification-record';

/** What an escalation policy has done about one alert, and what it does next. Times are epoch ms. */
export interface PagingTrace {
  readonly policy: EscalationPolicy;
  /** The first step in which someone is on call now. Null if there is none. */
  readonly firstStep: ResolvedStep | null;
  /** When `firstStep` runs. Null if it already has, possibly for other alerts of the group. */
  readonly firstStepMs: number | null;
  /** The step that runs next unless someone acknowledges. Null if there is none. */
  readonly nextStep: { readonly names: readonly string[]; readonly atMs: number } | null;
  /** The delivered pages that cover the alert, oldest first. */
  readonly delivered: readonly DeliveredPage[];
  /** The people whose page is neither delivered nor failed. */
  readonly pending: readonly string[];
  /** Whether Tocsin has found everyone in the steps to be unreachable. */
  readonly isUnreached: boolean;
  /** When the next reminder is due. Null unless all steps have run. */
  readonly reminderMs: number | null;
  /** Whether the people who were paged last have had time to respond. */
  readonly isOverdue: boolean;
  readonly acknowledgement: AcknowledgementSummary | null;
  readonly reassignment: Reassignment | null;
}

/** A person's latest page. */
export interface DeliveredPage {
  readonly name: string;
  readonly atMs: number;
}

/** Works out who was paged for an alert. Returns null if the group's receiver has no escalation policy. */
export function tracePaging(
  alert: StoredAlert,
  context: EscalationContext,
  { repeatIntervalMs }: Route,
  nextFlushMs: number,
): PagingTrace | null {
  const { policy, escalation, acknowledgements, nowMs } = context;
  if (policy === null) return null;
  const steps = listCurrentSteps(context);
  const pages = Object.entries(escalation?.pages ?? {}).sort(([, a], [, b]) => a.atMs - b.atMs);
  const firstStep = steps.find(({ names }) => names.length > 0) ?? null;
  // If the steps have not started, they do so at the next flush.
  const coming = findNextStep(escalation ?? { startMs: nextFlushMs, step: null }, steps);
  const isFirstStepAhead = coming !== null && firstStep !== null && firstStep.afterMs >= coming.next.afterMs;
  return {
    policy,
    firstStep,
    firstStepMs: isFirstStepAhead ? Math.max(coming.dueMs, nextFlushMs) : null,
    nextStep: coming && { names: coming.next.names, atMs: Math.max(coming.dueMs, nextFlushMs) },
    delivered: pages.flatMap(([name, page]) =>
      isDelivered(name, page, alert, context) ? { name, atMs: page.atMs } : [],
    ),
    pending: pages.flatMap(([name, { atMs, outcome }]) =>
      (outcome ?? getPageOutcome(context, name, atMs)) === null ? name : [],
    ),
    isUnreached: escalation?.unreachedMs !== undefined,
    reminderMs: escalation && findRepeatPageMs(escalation, steps, repeatIntervalMs),
    isOverdue: escalation !== null && isResponseOverdue(escalation, steps, nowMs),
    acknowledgement: context.onCall.findAcknowledgement(alert, nowMs),
    reassignment: findReassignment(acknowledgements, alert, nowMs),
  };
}

/** Returns whether a contact method has delivered a page about the alert. An update doesn't count. */
function isDelivered(name: string, page: Page, alert: StoredAlert, context: FlushContext): boolean {
  if (page.unpaged?.includes(alert.fingerprint)) return false;
  return context.integrations.some(({ key, receiver }) => {
    const record = context.records.get(key) ?? NO_RECORD;
    if (receiver !== name || !hasAccepted(record, page.atMs, context.nowMs)) return false;
    return filterOpenAlerts(record.lastNotified, [alert]).length > 0;
  });
}
