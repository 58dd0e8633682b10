import { hasPassed } from '@tocsin/common/time/set-back';
import type { Sliced } from '@tocsin/common/time/slices';
import { hashGroupVersion, type RuleGroup } from '../rules/rule-group';

/** The entry of `Instance.details` that has the result of `encodeRuleVersions`. Version 0.6.0 doesn't publish it. */
export const RULE_VERSIONS = 'ruleVersions';

/** The entries are short, and further groups aren't compared, because every heartbeat carries them. */
const MAX_GROUPS = 10_000;
const ID_LENGTH = 10;
const VERSION_LENGTH = 5;

/** How long evaluators may have different versions of a group, as they do during a rollout. */
const ROLLOUT_MS = 5 * 60_000;

/** A difference that returns within this time, as after a restart of Redis or an evaluator, isn't a new one. */
const GAP_MS = 30_000;

/** Comparisons are a second apart, so a pause this long means that Redis was unavailable. */
const PAUSE_MS = 10_000;

/** Returns the beginnings of each group's ID and version, with spaces between the groups. */
export function* encodeRuleVersions(groups: readonly RuleGroup[]): Sliced<string> {
  const entries: string[] = [];
  for (const group of groups.slice(0, MAX_GROUPS)) {
    yield;
    entries.push(toShortId(group.id) + hashGroupVersion(group).slice(0, VERSION_LENGTH));
  }
  return entries.sort().join(' ');
}

/** Returns whether the result of `encodeRuleVersions` lists a group. */
export function listsGroup(versions: string, groupId: string): boolean {
  return ` ${versions}`.includes(` ${toShortId(groupId)}`);
}

function toShortId(idOrEntry: string): string {
  return idOrEntry.slice(0, ID_LENGTH);
}

/** A rule group of which another evaluator has a different version. */
export interface DifferingGroup {
  readonly group: RuleGroup;
  /** Whether it has differed for longer than a rollout takes. */
  readonly isOverdue: boolean;
}

/** Compares this evaluator's rule groups with those of the others, and remembers since when each one has differed. */
export class RuleDifferences {
  private readonly periodsById = new Map<
    string,
    { readonly sinceMs: number; latestMs: number; wasOverdue?: boolean }
  >();
  private comparedAtMs = 0;

  /** `own` and `others` come from `encodeRuleVersions`. A group that an evaluator doesn't have at all doesn't differ. */
  compare(groups: readonly RuleGroup[], own: string, others: readonly string[], nowMs: number): DifferingGroup[] {
    const { periodsById } = this;
    const ids = new Set(others.flatMap((other) => listDifferingIds(own, other)));
    for (const id of ids) periodsById.set(id, { sinceMs: periodsById.get(id)?.sinceMs ?? nowMs, latestMs: nowMs });
    // After an outage of Redis, the others need time to come back.
    if (hasPassed(PAUSE_MS, this.comparedAtMs, nowMs))
      for (const period of periodsById.values()) period.latestMs = nowMs;
    this.comparedAtMs = nowMs;
    if (periodsById.size === 0) return [];
    const reportedIds = new Set(others.flatMap((other) => other.split(' ').map(toShortId)));
    for (const [id, { latestMs }] of periodsById) if (hasPassed(GAP_MS, latestMs, nowMs)) periodsById.delete(id);
    return groups.flatMap((group) => {
      const id = toShortId(group.id);
      const period = periodsById.get(id);
      if (period === undefined) return [];
      const isOverdue = hasPassed(ROLLOUT_MS, period.sinceMs, nowMs);
      // The alert must not resolve only because the other evaluator is briefly out of sight.
      const isDiffering = ids.has(id) || (period.wasOverdue === true && !reportedIds.has(id));
      period.wasOverdue = isDiffering && isOverdue;
      return isDiffering ? [{ group, isOverdue }] : [];
    });
  }
}

function listDifferingIds(own: string, other: string): string[] {
  if (own === other) return [];
  const ownEntries = new Set(own.split(' '));
  const ownIds = new Set(Array.from(ownEntries, toShortId));
  const unknownEntries = other.split(' ').filter((entry) => !ownEntries.has(entry));
  return unknownEntries.map(toShortId).filter((id) => ownIds.has(id));
}
