import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { IGNORE_FAILURES, PeriodicTask } from '@tocsin/common/time/periodic-task';
import { ActiveRules } from '../rules/active-rules';
import { selectAlertsToResend } from '../sending/alerts-to-send';
import { NO_ALERTS, type RuleAlerts } from '../state/alert-state';
import { type GroupEvaluation, type StatesBefore, toSendContext } from './evaluation';
import { EvaluationOptions } from './evaluation-options';
import type { LabelingPlan } from './labeling-plan';
import { SendAlertsService } from './send-alerts.service';
import { markUnconfirmedAlerts } from './unconfirmed-alerts';

/**
 * How often to resend alerts during a long evaluation. Alertmanager resolves an alert that isn't resent for about four
 * minutes.
 */
const RESEND_INTERVAL_MS = 60_000;

/**
 * Resent alerts are dated this long before the evaluation time, so that the evaluation's own result supersedes them.
 */
const RESEND_LEAD_MS = 1_000;

/** Resends firing alerts during a long evaluation. If the datasource is down, every rule waits for its timeout. */
@Injectable()
export class ResendAlertsService {
  constructor(
    private readonly sender: SendAlertsService,
    private readonly active: ActiveRules,
    private readonly options: EvaluationOptions,
    private readonly clock: Clock,
  ) {}

  /** Starts resending the alerts in `before`. The caller stops the task when the evaluation ends. */
  start(evaluation: GroupEvaluation & { readonly labeling: LabelingPlan }, before: StatesBefore): PeriodicTask {
    const { group, evaluationTimeMs, signal } = evaluation;
    const { sender, clock } = this;
    let slotMs = evaluationTimeMs - RESEND_LEAD_MS;
    // Failures can be ignored here: the next round tries again, and the evaluation's result is retried until it is
    // sent.
    const round = async (): Promise<void> => {
      // Alerts with outdated labels are ended only by the evaluation's result.
      const resend = {
        group,
        evaluationTimeMs: clock.nowMs(),
        labeling: { ...evaluation.labeling, endsOutdated: false },
      };
      const context = toSendContext(resend, this.active, this.options);
      const alerts = new Map<string, RuleAlerts>();
      const messages = group.rules.flatMap((rule) => {
        if (rule.kind === 'recording') return [];
        const stored = markUnconfirmedAlerts(rule, before.alerts.get(rule.id) ?? NO_ALERTS, evaluation, this.options);
        const selected = selectAlertsToResend(rule, stored, context);
        alerts.set(rule.id, selected.alerts);
        return selected.messages;
      });
      if (messages.length > 0 && !signal.aborted) await sender.send(resend, { messages, alerts, slotMs: slotMs++ });
    };
    const resending = new PeriodicTask({ clock, delayMs: () => RESEND_INTERVAL_MS, round, report: IGNORE_FAILURES });
    resending.start();
    return resending;
  }
}
