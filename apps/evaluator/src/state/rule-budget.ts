import { getOrAdd, sumBy } from '@tocsin/common/collections';
import type { Labels } from '@tocsin/labels/label-set';
import type { RuleAlerts, TrackedAlert } from './alert-state';

/** Returns the error of a rule that may not grow, because the evaluator or Redis would run out of memory. */
export function describeOverBudget(seriesCount: number): string {
  return `exceeded the memory limit with ${seriesCount} series; narrow the rule, or give the evaluator and Redis more memory`;
}

/** The bytes of an alert besides its texts, including its `ALERTS` series and the copies that an evaluation makes. */
const ALERT_BYTES = 1_800;
/** The bytes of a recorded series besides its labels. */
const SERIES_BYTES = 700;
/**
 * The bytes for each character of a text. An evaluation holds the old and the new version of each text, and several
 * copies of the encoded state, in which one emoji makes every character take two bytes. Labels are also in map keys and
 * in encoded samples.
 */
const BYTES_PER_LABEL_CHARACTER = 10;
const BYTES_PER_ANNOTATION_CHARACTER = 6;

/** Returns about how much heap an alert needs at the peak of an evaluation, in bytes. */
export function estimateAlertBytes({ labels, annotations }: Pick<TrackedAlert, 'labels' | 'annotations'>): number {
  const labelBytes = BYTES_PER_LABEL_CHARACTER * countCharacters(labels);
  return ALERT_BYTES + labelBytes + BYTES_PER_ANNOTATION_CHARACTER * countCharacters(annotations);
}

/** Returns the estimated bytes of all alerts of a rule. Resolved alerts count until they are forgotten. */
export function estimateAlertsBytes(alerts: RuleAlerts): number {
  return sumBy(alerts.values(), estimateAlertBytes);
}

/** Returns the estimated bytes of all series of a recording rule. */
export function estimateSeriesBytes(series: Iterable<Labels>): number {
  return sumBy(series, (labels) => SERIES_BYTES + BYTES_PER_LABEL_CHARACTER * countCharacters(labels));
}

function countCharacters(labels: Labels): number {
  let count = 0;
  for (const name in labels) count += name.length + labels[name]!.length;
  return count;
}

/** A rule may take this share of what the other rules leave. It then uses twice as much as is still free. */
const RULE_SHARE = 2 / 3;

/** Every rule may take this much, so that its first few alerts fire even if the budget is overdrawn. */
const MIN_RULE_BYTES = 64 * 1_024;

/** How many alerts or series a rule has, and how many bytes they take. */
interface Usage {
  /** Null if the bytes are only reserved. */
  readonly count: number | null;
  readonly bytes: number;
}

/** The alerts and the recorded series of a rule group, by rule ID. */
interface GroupContents {
  readonly alerts: ReadonlyMap<string, RuleAlerts>;
  readonly series: ReadonlyMap<string, ReadonlyMap<string, Labels>>;
}

/** Shares an evaluator's memory among the alerts and recorded series of its rules (ADR 55). */
export class RuleBudget {
  private readonly usagesByGroup = new Map<string, Map<string, Usage>>();
  private usedBytes = 0;

  /** `getTotalBytes` returns the size of the budget. Default: unlimited. */
  constructor(private readonly getTotalBytes: () => number = () => Infinity) {}

  /** Returns whether a rule may grow to a total of `bytes`. If so, they count as used until the next `update`. */
  reserve(groupId: string, ruleId: string, bytes: number): boolean {
    const ownBytes = this.usagesByGroup.get(groupId)?.get(ruleId)?.bytes ?? 0;
    if (bytes <= ownBytes) return true;
    const leftByOthers = this.getTotalBytes() - (this.usedBytes - ownBytes);
    if (bytes > Math.max(MIN_RULE_BYTES, RULE_SHARE * leftByOthers)) return false;
    this.set(groupId, ruleId, { count: null, bytes });
    return true;
  }

  /** Sets a rule's usage to the size of `alerts`, which frees whatever else the rule has reserved. */
  release(groupId: string, ruleId: string, alerts: RuleAlerts): void {
    this.set(groupId, ruleId, { count: alerts.size, bytes: estimateAlertsBytes(alerts) });
  }

  /** Adjusts the budget to a group's state. To save time, it skips rules whose number of alerts or series is the same. */
  update(groupId: string, { alerts, series }: GroupContents): void {
    const usages = getOrAdd(this.usagesByGroup, groupId, () => new Map<string, Usage>());
    const hasChanged = (ruleId: string, count: number) => count > 0 && count !== usages.get(ruleId)?.count;
    for (const ruleId of usages.keys()) {
      const isEmpty = !alerts.get(ruleId)?.size && !series.get(ruleId)?.size;
      if (isEmpty) this.set(groupId, ruleId, { count: 0, bytes: 0 });
    }
    for (const [ruleId, own] of alerts) if (hasChanged(ruleId, own.size)) this.release(groupId, ruleId, own);
    for (const [ruleId, own] of series) {
      if (!hasChanged(ruleId, own.size)) continue;
      this.set(groupId, ruleId, { count: own.size, bytes: estimateSeriesBytes(own.values()) });
    }
  }

  /** Frees what a group uses. */
  forget(groupId: string): void {
    for (const { bytes } of this.usagesByGroup.get(groupId)?.values() ?? []) this.usedBytes -= bytes;
    this.usagesByGroup.delete(groupId);
  }

  private set(groupId: string, ruleId: string, usage: Usage): void {
    const usages = getOrAdd(this.usagesByGroup, groupId, () => new Map<string, Usage>());
    this.usedBytes += usage.bytes - (usages.get(ruleId)?.bytes ?? 0);
    if (usage.count === 0) usages.delete(ruleId);
    else usages.set(ruleId, usage);
  }
}
