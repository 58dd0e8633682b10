import { Injectable } from '@nestjs/common';
import { appendTo, countIf, indexBy } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { LONG_DOWNTIME_MS } from '@tocsin/labels/alert';
import { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import { listsGroup, RULE_VERSIONS } from '../cluster/rule-versions';
import { ActiveRules } from '../rules/active-rules';
import { type Rule, type RuleGroup, toBaseId } from '../rules/rule-group';
import { SYSTEM_FILE } from '../rules/system-group';
import { skipEvaluationGap } from '../state/advance-rule';
import { markAllUnsent, type RuleAlerts, type TrackedAlert } from '../state/alert-state';
import { StoredGroupIds } from '../state/evaluation-queue';
import { EVALUATION_PARTITION } from '../state/evaluation-queue-names';
import { getLastEvaluatedMs, type GroupState, GroupStatesService } from '../state/group-states.service';
import {
  type DatedResult,
  findLastResult,
  type GroupSummary,
  type UsedLabeling,
  wasEvaluated,
} from '../state/rule-state-codec';
import { listDepartedBaseIds, renumberDuplicates } from './duplicate-rules';
import { hashExpression } from './evaluation';
import { EvaluationOptions } from './evaluation-options';
import { getCoveredUntilMs } from './group-summary';

/** The alerts that rules bring along from the groups that they have left, by rule ID. */
export interface MovedAlerts {
  /** The alerts that continue as they are. */
  readonly adopted: Map<string, RuleAlerts>;
  /** The last complete results of the rules in `adopted`. */
  readonly lastResults: Map<string, DatedResult>;
  /** The alerts that continue only if the rule's query returns them, because they may belong to another rule. */
  readonly candidates: Map<string, RuleAlerts>;
  /** The labelings with which the old groups sent the `adopted` alerts. */
  readonly labelings: UsedLabeling[];
}

/** A rule that has alerts in a group's stored state, but is no longer configured there. */
interface DepartedRule {
  readonly baseId: string;
  readonly alerts: RuleAlerts;
  readonly lastResult: DatedResult;
  /** When that group last evaluated the rule, epoch ms. */
  readonly evaluatedMs: number;
  readonly summary: GroupSummary;
  /** Whether another evaluator still has that group, during a rollout or because it runs other rule files. */
  readonly isConfiguredElsewhere: boolean;
}

/** By `toBaseId`, the groups that have the rule in their stored state, but no longer in their configuration. */
type GroupIdsByRule = ReadonlyMap<string, readonly string[]>;

/** The rules that have left their groups, as of one configuration. */
interface Departures {
  readonly groups: readonly RuleGroup[];
  readonly groupIdsByRule: Promise<GroupIdsByRule>;
}

/**
 * Finds the alerts of rules that have moved to another group or file. Such a rule keeps its ID, which is a hash of its
 * name and labels. It reads the stored state, because another evaluator may have evaluated the old group (ADR 75).
 */
@Injectable()
export class MovedRulesService {
  private departures: Departures | null = null;

  constructor(
    private readonly queue: StoredGroupIds,
    private readonly states: GroupStatesService,
    private readonly active: ActiveRules,
    private readonly instances: InstanceRegistry,
    private readonly options: EvaluationOptions,
  ) {}

  /** Returns the alerts that the group's rules have had elsewhere since `previous`. Rejects if the store fails. */
  async find(group: RuleGroup, previous: GroupState | null, atMs: number): Promise<MovedAlerts> {
    const moved: MovedAlerts = { adopted: new Map(), lastResults: new Map(), candidates: new Map(), labelings: [] };
    // A group that has missed evaluations may have been renamed, and then renamed back.
    const isContinued = previous !== null && atMs <= getCoveredUntilMs(previous, group);
    const rules = group.rules.filter(({ id }) => !isContinued || !wasEvaluated(previous.summary, id));
    if (rules.length === 0 || group.file === SYSTEM_FILE) return moved;
    const groupIdsByRule = await this.getDepartures();
    const departedByGroup = new Map<string, readonly DepartedRule[]>();
    for (const rule of rules) {
      const baseId = toBaseId(rule.id);
      const groupIds = (groupIdsByRule.get(baseId) ?? []).filter((id) => id !== group.id);
      for (const id of groupIds) if (!departedByGroup.has(id)) departedByGroup.set(id, await this.loadDeparted(id));
      const departed = groupIds
        .flatMap((id) => departedByGroup.get(id)!)
        .filter((one) => one.baseId === baseId && one.evaluatedMs > getLastEvaluatedMs(previous, rule.id));
      if (departed.length > 0) this.addAlerts(moved, rule, departed, { intervalMs: group.intervalMs, atMs });
    }
    return moved;
  }

  /** Adds the alerts of the `departed` rules that have the name and labels of `rule`. */
  private addAlerts(
    moved: MovedAlerts,
    rule: Rule,
    departed: readonly DepartedRule[],
    { intervalMs, atMs }: { readonly intervalMs: number; readonly atMs: number },
  ): void {
    const inOrder = departed.toSorted(ascending('evaluatedMs'));
    const predecessor = this.findPredecessor(rule, inOrder);
    const candidates = new Map<string, TrackedAlert>();
    for (const one of predecessor ? [predecessor] : inOrder) {
      // The two groups are evaluated at different offsets, so a move takes up to two intervals without any downtime.
      const gapMs = atMs - one.evaluatedMs - 2 * Math.max(intervalMs, one.summary.intervalMs);
      const alerts = skipEvaluationGap(markAllUnsent(one.alerts), gapMs, this.options.forOutageToleranceMs);
      if (one === predecessor && gapMs < LONG_DOWNTIME_MS) {
        moved.adopted.set(rule.id, alerts);
        moved.lastResults.set(rule.id, one.lastResult);
        moved.labelings.push(...(one.summary.labelings ?? []));
      } else for (const [key, alert] of alerts) candidates.set(key, alert);
    }
    if (candidates.size > 0) moved.candidates.set(rule.id, candidates);
  }

  /**
   * Returns the latest of the `departed` rules that is certainly the same as `rule`. Rules with the same name and
   * labels may differ in their expressions, or be in groups that query different tenants.
   */
  private findPredecessor(rule: Rule, departed: readonly DepartedRule[]): DepartedRule | undefined {
    if (departed.some(({ isConfiguredElsewhere }) => isConfiguredElsewhere)) return undefined;
    const baseId = toBaseId(rule.id);
    const namesakes = this.active.groups.flatMap(({ rules }) => rules.filter(({ id }) => id.startsWith(baseId)));
    if (namesakes.length === 1 && departed.length === 1) return departed[0];
    if (countIf(namesakes, ({ expr }) => expr === rule.expr) > 1) return undefined;
    return departed.findLast(({ lastResult }) => lastResult.expr === hashExpression(rule));
  }

  private async loadDeparted(groupId: string): Promise<DepartedRule[]> {
    const stored = await this.states.stored(groupId);
    if (stored === null) return [];
    const configured = this.active.groups.find(({ id }) => id === groupId);
    const state = configured ? renumberDuplicates(stored, configured) : stored;
    const peers = this.instances.live().filter(({ name }) => name !== this.instances.self.name);
    const isConfiguredElsewhere =
      !configured && peers.some(({ details }) => listsGroup(details?.[RULE_VERSIONS] ?? '', groupId));
    return Array.from(state.alerts).flatMap(([id, alerts]) => {
      const lastResult = findLastResult(state, id);
      if (alerts.size === 0 || !lastResult || configured?.rules.some((rule) => rule.id === id)) return [];
      const evaluatedMs = getLastEvaluatedMs(state, id);
      return [{ baseId: toBaseId(id), alerts, lastResult, evaluatedMs, summary: state.summary, isConfiguredElsewhere }];
    });
  }

  /** Reads the summaries of all groups only once after each start or reload, unless that fails. */
  private async getDepartures(): Promise<GroupIdsByRule> {
    const { groups } = this.active;
    if (this.departures?.groups !== groups) this.departures = { groups, groupIdsByRule: this.loadDepartures(groups) };
    try {
      return await this.departures.groupIdsByRule;
    } catch (error) {
      this.departures = null;
      throw error;
    }
  }

  private async loadDepartures(groups: readonly RuleGroup[]): Promise<GroupIdsByRule> {
    const groupIds = await this.queue.members(EVALUATION_PARTITION);
    const latest = await this.states.latest(groupIds);
    const groupsById = indexBy(groups, 'id');
    const groupIdsByRule = new Map<string, string[]>();
    for (const [at, groupId] of groupIds.entries()) {
      const summary = latest[at]?.summary;
      const baseIds = summary ? listDepartedBaseIds(summary, groupsById.get(groupId)?.rules ?? []) : [];
      for (const baseId of baseIds) appendTo(groupIdsByRule, baseId, groupId);
    }
    return groupIdsByRule;
  }
}
