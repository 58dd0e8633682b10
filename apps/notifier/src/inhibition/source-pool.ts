import type { Inhibitor } from '../notifications/suppression';

/**
 * Source alerts that inhibit the same targets. Of those that fire, the one with the lowest fingerprint is returned: updates of
 * alerts do not change it, and all instances return the same.
 *
 * The result is cached with the period in which it is valid, so most look-ups and updates do not iterate over all sources.
 */
export class SourcePool {
  private readonly endsAtMs = new Map<string, number>();
  /** Valid from `fromMs` until the end of this alert; null: no source fires. */
  private cached: Inhibitor | null = null;
  private fromMs = -Infinity;

  constructor(private readonly rule: Pick<Inhibitor, 'rule' | 'ruleName'>) {}

  get isEmpty(): boolean {
    return this.endsAtMs.size === 0;
  }

  /** Adds a source, or updates its end. */
  set(fingerprint: string, endsAtMs: number): void {
    this.endsAtMs.set(fingerprint, endsAtMs);
    // While a source with a lower fingerprint fires, the cached result is wrong.
    if (this.cached === null || fingerprint < this.cached.fingerprint) this.fromMs = Math.max(this.fromMs, endsAtMs);
  }

  delete(fingerprint: string): void {
    this.endsAtMs.delete(fingerprint);
  }

  /** Undefined for an alert that is not in this pool. */
  endOf(fingerprint: string): number | undefined {
    return this.endsAtMs.get(fingerprint);
  }

  /** The firing source with the lowest fingerprint. */
  firing(nowMs: number): Inhibitor | null {
    if (!this.isCachedAt(nowMs)) this.find(nowMs);
    return this.cached;
  }

  private isCachedAt(nowMs: number): boolean {
    // The cached alert may have been deleted.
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
