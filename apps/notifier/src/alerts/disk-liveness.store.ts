import type { DiskTable, TableStore } from '@tocsin/state/disk/disk-table';
import { fields, text, time } from '@tocsin/state/stored/shape';
import { type Beat, type Liveness, OUTAGE_AFTER_MS, type RestoreLockRequest, type RestoreProgress } from './liveness';

const KEY = 'liveness';

/** Interval in which heartbeats are written to disk, ms. After a crash, the outage seems to have begun earlier by up to this time. */
const WRITE_INTERVAL_MS = 5_000;

/** Heartbeats of a single process. Writes do not wait for the disk, because the next heartbeat replaces a lost one. */
export class DiskLiveness implements Liveness {
  private readonly table: DiskTable<{ aliveMs: number; doneTo: string }>;
  private aliveMs: number | null;
  /** The heartbeat on disk. */
  private writtenMs = -Infinity;
  private doneTo: string;

  constructor(store: TableStore) {
    this.table = store.table('liveness', fields({ aliveMs: time, doneTo: text }));
    const stored = this.table.get(KEY);
    this.aliveMs = stored?.aliveMs ?? null;
    this.doneTo = stored?.doneTo ?? '';
  }

  async beat(nowMs: number): Promise<Beat> {
    const aliveMs = this.aliveMs ?? nowMs;
    if (nowMs - aliveMs > OUTAGE_AFTER_MS) return { kind: 'outage', sinceMs: aliveMs };
    // A later heartbeat than this was stored before the clock was set back.
    this.aliveMs = aliveMs - nowMs > OUTAGE_AFTER_MS ? nowMs : Math.max(aliveMs, nowMs);
    if (Math.abs(this.aliveMs - this.writtenMs) >= WRITE_INTERVAL_MS) this.save(this.aliveMs, this.doneTo);
    return { kind: 'ok' };
  }

  async lastBeatMs(): Promise<number | null> {
    return this.aliveMs;
  }

  async acquireRestoreLock({ doneTo }: RestoreLockRequest): Promise<RestoreProgress> {
    if (doneTo > this.doneTo) this.save(this.aliveMs, doneTo);
    return { doneTo: this.doneTo };
  }

  async recovered(_owner: string, nowMs: number): Promise<void> {
    this.save(nowMs, '');
  }

  private save(aliveMs: number | null, doneTo: string): void {
    this.aliveMs = aliveMs;
    this.doneTo = doneTo;
    if (aliveMs === null) return;
    this.writtenMs = aliveMs;
    this.table.put(KEY, { aliveMs, doneTo });
  }
}
