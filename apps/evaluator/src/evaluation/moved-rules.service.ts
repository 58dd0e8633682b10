import { Injectable } from '@nestjs/common';
import { appendTo, countIf, indexBy } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { LONG_DOWNTIME_MS } from '@tocsin/labels/alert';
import { ActiveRules } from '../rules/active-rules';
import type { Rule, RuleGroup } from '../rules/rule-group';
import { SYSTEM_FILE } from '../rules/system-group';
import { skipEvaluationGap } from '../state/advance-rule';
import { markAllUnsent, NO_ALERTS, type RuleAlerts } from '../state/alert-state';
import { StoredGroupIds } from '../state/evaluation-queue';
import { EVALUATION_PARTITION } from '../state/evaluation-queue-names';
import { type GroupState, GroupStatesService } from '../state/group-states.service';
import { findLastResult, type UsedLabeling, wasEvaluated } from '../state/rule-state-codec';
import { hashExpression } from './evaluation';
import { EvaluationOptions } from './evaluation-options';
import { getCoveredUntilMs, getLastEvaluatedMs } from './group-summary';

/** The alerts that rules bring along from the groups that they have left, by rule ID. */
export interface MovedAlerts {
  /** The alerts that continue as they are. */
  readonly adopted: Map<string, RuleAlerts>;
  /** The alerts that continue only if the rule's query returns them, because they may belong to another rule. */
  readonly candidates: Map<string, RuleAlerts>;
  /** The labelings with which the old groups sent them. */
  readonly labelings: UsedLabeling[];
}

/** By rule ID, the groups that have the rule in their stored state, but no longer in their configuration. */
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
    private readonly options: EvaluationOptions,
  ) {}

  /** Returns the alerts that the group's rules have had elsewhere since `previous`. Rejects if the store fails. */
  async find(group: RuleGroup, previous: GroupState | null, atMs: number): Promise<MovedAlerts> {
    const moved: MovedAlerts = { adopted: new Map(), candidates: new Map(), labelings: [] };
    // A group that has missed evaluations may have been renamed, and then renamed back.
    const isContinued = previous !== null && atMs <= getCoveredUntilMs(previous, group);
    const rules = group.rules.filter(({ id }) => !isContinued || !wasEvaluated(previous.summary, id));
    if (rules.length === 0 || group.file === SYSTEM_FILE) return moved;
    const groupIdsByRule = await this.getDepartures();
    const statesById = new Map<string, GroupState | null>();
    for (const rule of rules) {
      const sources: GroupState[] = [];
      for (const id of groupIdsByRule.get(rule.id) ?? []) {
        if (!statesById.has(id)) statesById.set(id, await this.states.stored(id));
        const source = statesById.get(id);
        if (source && getLastEvaluatedMs(source, rule.id) > getLastEvaluatedMs(previous, rule.id)) sources.push(source);
      }
      sources.sort(ascending((source) => getLastEvaluatedMs(source, rule.id)));
      for (const source of sources) this.addAlerts(moved, { rule, source, group, atMs });
    }
    return moved;
  }

  /** Adds the alerts that a rule has in one of its old groups. They replace those of any group before it. */
  private addAlerts(moved: MovedAlerts, { rule, source, group, atMs }: Move): void {
    const intervalMs = Math.max(group.intervalMs, source.summary.intervalMs);
    // The two groups are evaluated at different offsets, so a move takes up to two intervals without any downtime.
    const gapMs = atMs - getLastEvaluatedMs(source, rule.id) - 2 * intervalMs;
    const stored = markAllUnsent(source.alerts.get(rule.id) ?? NO_ALERTS);
    const alerts = skipEvaluationGap(stored, gapMs, this.options.forOutageToleranceMs);
    if (gapMs < LONG_DOWNTIME_MS && this.isSameRule(rule, source)) moved.adopted.set(rule.id, alerts);
    else moved.candidates.set(rule.id, new Map([...(moved.candidates.get(rule.id) ?? []), ...alerts]));
    moved.labelings.push(...(source.summary.labelings ?? []));
  }

  /** Rules with the same ID may differ in their expression, or be in groups that query different tenants. */
  private isSameRule(rule: Rule, source: GroupState): boolean {
    if (findLastResult(source, rule.id)?.expr !== hashExpression(rule)) return false;
    const isTwin = ({ id, expr }: Rule) => id === rule.id && expr === rule.expr;
    return countIf(this.active.groups, ({ rules }) => rules.some(isTwin)) === 1;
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
      const { rules = {}, orphans = {}, quiet } = latest[at]?.summary ?? {};
      const stored = new Set([...Object.keys(rules), ...Object.keys(orphans), ...(quiet?.ids ?? [])]);
      for (const { id } of groupsById.get(groupId)?.rules ?? []) stored.delete(id);
      for (const ruleId of stored) appendTo(groupIdsByRule, ruleId, groupId);
    }
    return groupIdsByRule;
  }
}

/** A rule that `group` evaluates at `atMs`, and the state of a group that had it before. */
interface Move {
  readonly rule: Rule;
  readonly source: GroupState;
  readonly group: RuleGroup;
  readonly atMs: number;
}
