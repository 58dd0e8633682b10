import { type RuleGroup, toBaseId } from '../rules/rule-group';
import { NO_ALERTS } from '../state/alert-state';
import type { GroupState } from '../state/group-states.service';
import { findLastResult, type GroupSummary } from '../state/rule-state-codec';
import { hashExpression } from './evaluation';

/**
 * Returns the state with each rule's alerts under the ID that the rule has now, or `state` itself if nothing changes.
 *
 * Rules with the same name and labels are numbered by their position. If one of them leaves, the next would inherit its
 * alerts and resolve them, so they are told apart by their expressions. The alerts of a rule that has left get an ID
 * that no rule has.
 */
export function renumberDuplicates(state: GroupState, { rules }: Pick<RuleGroup, 'rules'>): GroupState {
  const newIds = findNewIds(state, rules);
  if (newIds.size === 0) return state;
  const alerts = new Map(state.alerts);
  const health = { ...state.summary.rules };
  for (const id of newIds.keys()) alerts.set(id, NO_ALERTS);
  for (const [id, newId] of newIds) {
    alerts.set(newId, state.alerts.get(id)!);
    const { evaluatedAtMs } = state.summary;
    health[newId] = {
      health: 'ok',
      lastError: '',
      durationMs: 0,
      evaluatedAtMs,
      lastResult: findLastResult(state, id),
    };
  }
  return { ...state, alerts, summary: { ...state.summary, rules: health } };
}

/** Returns the base IDs of the rules that a group has in its stored state, but no longer among its `rules`. */
export function listDepartedBaseIds(summary: GroupSummary, rules: RuleGroup['rules']): Set<string> {
  const ids = new Set([...Object.keys(summary.rules), ...Object.keys(summary.orphans), ...(summary.quiet?.ids ?? [])]);
  for (const { id } of rules) ids.delete(id);
  return new Set(Array.from(ids, toBaseId));
}

function findNewIds(state: GroupState, rules: RuleGroup['rules']): Map<string, string> {
  const hashesById = new Map<string, string>();
  for (const [id, { size }] of state.alerts) {
    const hash = size > 0 ? findLastResult(state, id)?.expr : undefined;
    if (hash !== undefined) hashesById.set(id, hash);
  }
  const newIds = new Map<string, string>();
  if (hashesById.size === 0) return newIds;
  const unmatched = new Set(rules);
  for (const rule of rules) {
    if (!hashesById.has(rule.id) || hashesById.get(rule.id) !== hashExpression(rule)) continue;
    hashesById.delete(rule.id);
    unmatched.delete(rule);
  }
  for (const [id, hash] of hashesById) {
    const baseId = toBaseId(id);
    const rule = unmatched.values().find((one) => one.id.startsWith(baseId) && hashExpression(one) === hash);
    if (rule === undefined) continue;
    newIds.set(id, rule.id);
    hashesById.delete(id);
    unmatched.delete(rule);
  }
  if (hashesById.size === 0) return newIds;
  // The remaining rules were edited, unless a duplicate has taken their place.
  const departed = listDepartedBaseIds(state.summary, rules);
  const claimed = new Set(newIds.values());
  for (const { id } of rules) {
    const isReplaced = claimed.has(id) || departed.has(toBaseId(id));
    if (hashesById.has(id) && isReplaced) newIds.set(id, `${toBaseId(id)}-${hashesById.get(id)}`);
  }
  return newIds;
}
