import { getOrAdd } from '@tocsin/common/collections';
import { hasNoData } from '@tocsin/labels/alert';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { matchesLabels } from '@tocsin/labels/matchers/matcher';
import { MatcherLookup } from '@tocsin/labels/matchers/matcher-lookup';
import type { AlertChange, StoredAlert } from '../../storage/alerts/alert-store';
import type { Inhibitor, LabelledAlert } from '../suppression';
import type { InhibitRule } from './inhibit-rule.schema';

/** Builds the inhibition index for these alerts, or returns null if there are no rules. */
export function indexInhibition(rules: readonly InhibitRule[], alerts: Iterable<StoredAlert>): InhibitionIndex | null {
  return rules.length === 0 ? null : new InhibitionIndex(rules, alerts);
}

/**
 * An index that finds the source alerts that inhibit a given alert. `apply` keeps it in sync with the alert store.
 *
 * A rule's sources are grouped by the values of its `equal` labels, so the cost of a lookup doesn't depend on the
 * number of alerts. A source alert inhibits even while it is suppressed itself, but not while it is unconfirmed.
 *
 * A source alert that has no data, for example because its host is down, inhibits only targets that have no data
 * either. It therefore can't hide the alert about the host being down, while a warning that lost its data at the same
 * time stays inhibited.
 */
export class InhibitionIndex {
  private readonly rules: readonly Rule[];
  private readonly bySource: MatcherLookup;
  private readonly byTarget: MatcherLookup;
  /**
   * The `SourcePool`s that contain each source alert, by fingerprint. The last pool in each list has the alert's real
   * end time; others may have an earlier time if the alert has no data.
   */
  private readonly memberships = new Map<string, readonly Membership[]>();
  /**
   * When each alert got its data back, in epoch ms. Infinity while it has no data, and absent if it has always had
   * data.
   */
  private readonly dataBackAtMsByFingerprint = new Map<string, number>();

  constructor(rules: readonly InhibitRule[], alerts: Iterable<StoredAlert>) {
    this.rules = rules.map((rule, position) => ({
      ...rule,
      identity: { rule: position, ruleName: rule.name || `#${position + 1}` },
      sources: new Map<string, Sources>(),
      sourcesWithoutData: new Map<string, Sources>(),
    }));
    this.bySource = new MatcherLookup(rules.map(({ source }) => source));
    this.byTarget = new MatcherLookup(rules.map(({ target }) => target));
    for (const alert of alerts) if (!alert.isUnconfirmed) this.add(alert);
  }

  /** Updates the index with changes from the alert store. A change that only affects an alert's times is cheap. */
  apply(changes: readonly AlertChange[]): void {
    for (const { fingerprint, before, after } of changes) {
      if (after === null || after.isUnconfirmed) this.remove(fingerprint);
      else if (before === null || before.isUnconfirmed) this.add(after);
      else this.update(after);
    }
  }

  /**
   * Returns a firing source of the first rule that inhibits the alert. An alert that is not in the alert store counts
   * as having data.
   */
  inhibitedBy({ fingerprint, labels }: LabelledAlert, nowMs: number): Inhibitor | null {
    for (const position of this.byTarget.candidates(labels)) {
      const rule = this.rules[position]!;
      const equalValues = joinLabelValues(rule.equal, labels);
      const sources = rule.sources.get(equalValues);
      if (sources === undefined || !matchesLabels(rule.target, labels)) continue;
      const inhibitor = findFiringSource(rule, sources, labels, nowMs);
      if (inhibitor !== null) return inhibitor;
      const withoutData = rule.sourcesWithoutData.get(equalValues);
      if (withoutData === undefined || !this.hasNoDataAt(fingerprint, nowMs)) continue;
      const inhibitorWithoutData = findFiringSource(rule, withoutData, labels, nowMs);
      if (inhibitorWithoutData !== null) return inhibitorWithoutData;
    }
    return null;
  }

  /**
   * Returns when a source alert times out unless it is sent again, epoch ms, or -Infinity if it is no longer stored.
   */
  sourceEndMs(fingerprint: string): number {
    return this.memberships.get(fingerprint)?.at(-1)?.pool.getEndMs(fingerprint) ?? -Infinity;
  }

  private hasNoDataAt(fingerprint: string, atMs: number): boolean {
    return atMs < (this.dataBackAtMsByFingerprint.get(fingerprint) ?? -Infinity);
  }

  private add(alert: StoredAlert): void {
    const { fingerprint, labels, endsAtMs, updatedAtMs } = alert;
    if (this.memberships.has(fingerprint)) return this.update(alert);
    const isWithoutData = hasNoData(alert);
    if (isWithoutData) this.dataBackAtMsByFingerprint.set(fingerprint, Infinity);
    const memberships: Membership[] = [];
    for (const position of this.bySource.candidates(labels)) {
      const rule = this.rules[position]!;
      if (!matchesLabels(rule.source, labels)) continue;
      // A source alert with no data must not inhibit targets that have data, so it is stored as ended at its last
      // update. It isn't left out, because the check for an early flush needs to see that it inhibited those targets
      // until then.
      const endForAllMs = isWithoutData ? Math.min(updatedAtMs, endsAtMs) : endsAtMs;
      memberships.push(addSource(rule, rule.sources, alert, endForAllMs));
      if (isWithoutData) memberships.push(addSource(rule, rule.sourcesWithoutData, alert, endsAtMs));
    }
    if (memberships.length > 0) this.memberships.set(fingerprint, memberships);
  }

  private update(alert: StoredAlert): void {
    const { fingerprint, endsAtMs, updatedAtMs } = alert;
    const hadNoData = this.dataBackAtMsByFingerprint.get(fingerprint) === Infinity;
    if (!hadNoData && !hasNoData(alert)) {
      for (const { pool } of this.memberships.get(fingerprint) ?? []) pool.set(fingerprint, endsAtMs);
      return;
    }
    this.remove(fingerprint);
    this.add(alert);
    if (!hasNoData(alert)) this.dataBackAtMsByFingerprint.set(fingerprint, updatedAtMs);
  }

  private remove(fingerprint: string): void {
    for (const { sourcesByValues, equalValues, pool } of this.memberships.get(fingerprint) ?? []) {
      pool.delete(fingerprint);
      const sources = sourcesByValues.get(equalValues);
      if (sources?.only.isEmpty && sources.both.isEmpty) sourcesByValues.delete(equalValues);
    }
    this.memberships.delete(fingerprint);
    this.dataBackAtMsByFingerprint.delete(fingerprint);
  }
}

interface Rule extends InhibitRule {
  readonly identity: Pick<Inhibitor, 'rule' | 'ruleName'>;
  /** The rule's source alerts, grouped by the joined values of the `equal` labels. */
  readonly sources: Map<string, Sources>;
  /** The source alerts that have no data, with their real end times. `sources` also has them, but as already ended. */
  readonly sourcesWithoutData: Map<string, Sources>;
}

/** Source alerts with the same values of the `equal` labels. */
interface Sources {
  /** The sources that don't match the rule's target matchers. They inhibit every target. */
  readonly only: SourcePool;
  /** The sources that also match the target matchers. They inhibit neither themselves nor each other. */
  readonly both: SourcePool;
}

interface Membership {
  readonly sourcesByValues: Map<string, Sources>;
  readonly equalValues: string;
  readonly pool: SourcePool;
}

function addSource(
  rule: Rule,
  sourcesByValues: Map<string, Sources>,
  { fingerprint, labels }: StoredAlert,
  endsAtMs: number,
): Membership {
  const equalValues = joinLabelValues(rule.equal, labels);
  const sources = getOrAdd(sourcesByValues, equalValues, () => ({
    only: new SourcePool(rule.identity),
    both: new SourcePool(rule.identity),
  }));
  const pool = matchesLabels(rule.target, labels) ? sources.both : sources.only;
  pool.set(fingerprint, endsAtMs);
  return { sourcesByValues, equalValues, pool };
}

function findFiringSource(rule: Rule, { only, both }: Sources, target: Labels, nowMs: number): Inhibitor | null {
  const first = only.firing(nowMs);
  const second = both.firing(nowMs);
  if (
    second === null ||
    (first !== null && first.fingerprint < second.fingerprint) ||
    matchesLabels(rule.source, target)
  )
    return first;
  return second;
}

/** Joins the values of these labels with an unpaired surrogate, which no label value contains. */
function joinLabelValues(names: readonly string[], labels: Labels): string {
  // Avoid concatenation for a single label, because a new string would have to be hashed at every lookup.
  if (names.length === 1) return labelValue(labels, names[0]!) ?? '';
  let values = '';
  for (const name of names) values += `${labelValue(labels, name) ?? ''}\ud800`;
  return values;
}

/**
 * A set of source alerts that inhibit the same targets. Lookups return the firing alert with the lowest fingerprint, so
 * that the result is stable across alert updates and the same on all notifiers.
 *
 * The result is cached together with the period in which it is valid, so most lookups and updates don't iterate over
 * all sources.
 */
class SourcePool {
  private readonly endsAtMs = new Map<string, number>();
  /** The cached source, valid from `fromMs` until that alert ends. Null if no source is firing. */
  private cached: Inhibitor | null = null;
  private fromMs = -Infinity;

  constructor(private readonly rule: Pick<Inhibitor, 'rule' | 'ruleName'>) {}

  get isEmpty(): boolean {
    return this.endsAtMs.size === 0;
  }

  /** Adds a source, or updates its end. */
  set(fingerprint: string, endsAtMs: number): void {
    this.endsAtMs.set(fingerprint, endsAtMs);
    // This source takes precedence over the cached source while it fires, so the cache is only valid after it ends.
    if (this.cached === null || fingerprint < this.cached.fingerprint) this.fromMs = Math.max(this.fromMs, endsAtMs);
  }

  delete(fingerprint: string): void {
    this.endsAtMs.delete(fingerprint);
  }

  /** Returns a source's end time, or undefined if it is not in this pool. */
  getEndMs(fingerprint: string): number | undefined {
    return this.endsAtMs.get(fingerprint);
  }

  /** Returns the firing source with the lowest fingerprint, or null if none is firing. */
  firing(nowMs: number): Inhibitor | null {
    if (!this.isCachedAt(nowMs)) this.find(nowMs);
    return this.cached;
  }

  private isCachedAt(nowMs: number): boolean {
    // If the cached alert has been deleted, it has no end time, which invalidates the cache.
    const untilMs = this.cached === null ? Infinity : (this.endsAtMs.get(this.cached.fingerprint) ?? -Infinity);
    return nowMs >= this.fromMs && nowMs < untilMs;
  }

  private find(nowMs: number): void {
    let first: string | null = null;
    for (const [fingerprint, endsAtMs] of this.endsAtMs) {
      if (endsAtMs > nowMs && (first === null || fingerprint < first)) first = fingerprint;
    }
    this.fromMs = -Infinity;
    for (const [fingerprint, endsAtMs] of this.endsAtMs) {
      if (first === null || fingerprint < first) this.fromMs = Math.max(this.fromMs, endsAtMs);
    }
    if (first === null) this.cached = null;
    else if (first !== this.cached?.fingerprint) {
      this.cached = { kind: 'inhibition', fingerprint: first, ...this.rule };
    }
  }
}
