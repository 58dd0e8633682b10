import { Injectable } from '@nestjs/common';
import { labelSetsEqual, NO_LABELS } from '@tocsin/labels/label-set';
import { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import type { AlertMessage } from '@tocsin/state/queue/alerts.queue';
import { OutageMode } from '../cluster/outage-mode';
import { ActiveRules } from '../rules/active-rules';
import {
  AlertSender,
  applyLabeling,
  isSendable,
  relabelAlerts,
  selectAlertsToResend,
  sentLabels,
} from '../sending/alerts-to-send';
import { endRelabeled, preferFiring } from '../sending/changed-labels';
import { getLabeling, hashLabeling, LABELING_HASH, type Labeling } from '../sending/labeling';
import { markAllUnsent, NO_ALERTS, type RuleAlerts, type TrackedAlert } from '../state/alert-state';
import type { UsedLabeling } from '../state/rule-state-codec';
import { type GroupEvaluation, toSendContext } from './evaluation';
import { EvaluationOptions } from './evaluation-options';
import { type LabelingPlan, planLabeling } from './labeling-plan';

/** The part of an evaluation that sending needs. */
type SendingEvaluation = Pick<GroupEvaluation, 'group' | 'evaluationTimeMs'> & { readonly labeling: LabelingPlan };

/** What a rule group has to send. */
interface OutgoingAlerts {
  /** The messages of the group's rules, with the external labels but before relabeling. Default: none. */
  readonly messages?: readonly AlertMessage[];
  /** The alerts from which `messages` were selected, by rule ID, with their new `lastSentMs`. Default: none. */
  readonly alerts?: ReadonlyMap<string, RuleAlerts>;
  /** The messages for rules that the group no longer has, with only the alerts' own labels. Default: none. */
  readonly removed?: readonly AlertMessage[];
  /** Likewise, the firing alerts that another group sends now. Only their outdated labels are ended. Default: none. */
  readonly takenOver?: readonly AlertMessage[];
  /** The time by which notifiers order the messages. Defaults to the evaluation time. */
  readonly slotMs?: number;
}

/** Relabels and sends a group's alerts, and ends those whose labels a new configuration has changed (ADR 75). */
@Injectable()
export class SendAlertsService {
  constructor(
    private readonly sender: AlertSender,
    private readonly active: ActiveRules,
    private readonly instances: InstanceRegistry,
    private readonly outage: OutageMode,
    private readonly options: EvaluationOptions,
  ) {}

  /** See `AlertSender.resendIfSentBeforeMs`. */
  get resendIfSentBeforeMs(): number | undefined {
    return this.sender.resendIfSentBeforeMs;
  }

  /** Decides with which labels to send the alerts of a group that has `used` these labelings. */
  plan(used: readonly UsedLabeling[] = []): LabelingPlan {
    const current = getLabeling(this.active);
    return planLabeling(current, used, () => this.isAgreed(current));
  }

  /** Sends one message, unless there are no alerts in it. Rejects if `AlertSender.send` does. */
  async send(evaluation: SendingEvaluation, outgoing: OutgoingAlerts): Promise<void> {
    const { group, evaluationTimeMs, labeling } = evaluation;
    const { current, outdated, endsOutdated, isNew } = labeling;
    const { messages = [], removed = [], slotMs = evaluationTimeMs } = outgoing;
    // A removed rule's alerts must not start to fire with new labels.
    let alerts = [
      ...relabelAlerts(messages, current.relabelConfigs),
      ...(isNew ? [] : applyLabeling(removed, current)),
    ];
    if (outdated.length > 0) {
      alerts = preferFiring([...alerts, ...this.listOutdated(evaluation, outgoing)], evaluationTimeMs);
    }
    if (alerts.length === 0) return;
    await this.sender.send({ v: 1, ruleGroupId: group.id, slotMs, alerts }, endsOutdated ? outdated : []);
  }

  /** Returns the messages for the labels with which the alerts were sent before. */
  private listOutdated(
    evaluation: SendingEvaluation,
    { alerts, removed = [], takenOver = [] }: OutgoingAlerts,
  ): AlertMessage[] {
    const { current, outdated, endsOutdated } = evaluation.labeling;
    const withOldLabels = (alert: AlertMessage) =>
      outdated.flatMap((old) => (alert.startsAtMs <= old.usedAtMs ? applyLabeling([alert], old) : []));
    const own = this.describeWithOwnLabels(evaluation, alerts ?? new Map());
    const ofRules = [...own, ...(endsOutdated ? takenOver : [])].flatMap((alert) => {
      const continuedBy = sentLabels(alert.labels, current.externalLabels, current.relabelConfigs);
      const changed = withOldLabels(alert).filter(({ labels }) => !continuedBy || !labelSetsEqual(labels, continuedBy));
      return endsOutdated ? changed.map((one) => endRelabeled(one, continuedBy, evaluation.evaluationTimeMs)) : changed;
    });
    return [...ofRules, ...removed.flatMap(withOldLabels)];
  }

  /**
   * Returns a message without external labels for each alert of the rules that send any in this evaluation. The rules'
   * own messages won't do, because they have merged the alerts to which the current relabeling gives the same labels.
   */
  private describeWithOwnLabels(
    evaluation: SendingEvaluation,
    alertsByRule: ReadonlyMap<string, RuleAlerts>,
  ): AlertMessage[] {
    const { group, evaluationTimeMs } = evaluation;
    const usual = toSendContext(evaluation, this.active, this.options);
    const context = { ...usual, external: { ...usual.external, labels: NO_LABELS }, relabelConfigs: [] };
    return group.rules.flatMap((rule) => {
      const alerts = alertsByRule.get(rule.id) ?? NO_ALERTS;
      const isSent = (alert: TrackedAlert) => isSendable(alert) && alert.state.lastSentMs === evaluationTimeMs;
      if (rule.kind === 'recording' || !alerts.values().some(isSent)) return [];
      return selectAlertsToResend(rule, markAllUnsent(alerts), context).messages;
    });
  }

  /** Returns whether all live evaluators are known to have this labeling. If not, each handoff would page again. */
  private isAgreed(labeling: Labeling): boolean {
    const { instances, outage } = this;
    if (!outage.isAvailable || outage.isInOutageMode) return false;
    const hash = hashLabeling(labeling);
    return instances.live().every((one) => one.name === instances.self.name || one.details?.[LABELING_HASH] === hash);
  }
}
