import type { Clock, Timer } from '@tocsin/common/time/clock';
import type { AlertSender } from '../sending/alert-sender';
import { alertsToResend, type SendSettings } from '../sending/alerts-to-send';
import { NO_ALERTS, type RuleAlerts } from '../state/alert-state';
import type { GroupEvaluation } from './evaluate-rule.service';

/** Interval between messages, ms. After about four minutes without one, Alertmanagers resolve an alert. */
const INTERVAL_MS = 60_000;

/** These messages get a time before the evaluation time, ms. So the result of the evaluation replaces them. */
const LEAD_MS = 1_000;

/** Resends firing alerts during a long evaluation: if the datasource does not respond, every rule waits for its
 *  timeout. */
export class ResendAlertsService {
  constructor(
    private readonly sender: AlertSender,
    /** As of the last reload. */
    private readonly sendSettings: () => SendSettings,
    private readonly clock: Clock,
  ) {}

  /** `alerts`: by rule id, from the previous evaluation. Returns a function that stops resending. */
  start({ group, evaluationTimeMs, signal }: GroupEvaluation, alerts: ReadonlyMap<string, RuleAlerts>): () => void {
    let timer: Timer | null = null;
    let count = 0;
    const resend = async (): Promise<void> => {
      const context = { ...this.sendSettings(), evaluationTimeMs: this.clock.nowMs(), intervalMs: group.intervalMs };
      const due = group.rules.flatMap((rule) => {
        if (rule.kind === 'recording') return [];
        return alertsToResend(rule, alerts.get(rule.id) ?? NO_ALERTS, context).messages;
      });
      if (due.length > 0 && !signal.aborted) {
        const slotMs = evaluationTimeMs - LEAD_MS + count++;
        // A failure does no harm: the next message follows, and the result of the evaluation is sent until that
        // succeeds.
        await this.sender.send({ v: 1, ruleGroupId: group.id, slotMs, alerts: due }).catch(() => undefined);
      }
      if (timer !== null) resendLater();
    };
    const resendLater = (): void => void (timer = this.clock.setTimer(INTERVAL_MS, () => void resend()));
    resendLater();
    return () => {
      timer?.cancel();
      timer = null;
    };
  }
}
