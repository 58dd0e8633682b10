import type { CheckStatus, StatusHistory } from '@tocsin/api/health';
import { getOrAdd } from '@tocsin/common/collections';
import { HOUR_MS } from '@tocsin/common/time/units';
import { findWorstStatus } from './check-result';

const HOURS = 24;

/** The worst status of each check or sender in each of the last 24 hours. It is in memory, so a restart clears it. */
export class StatusHistories {
  /** The statuses by name, by the number of hours since the epoch. */
  private readonly statusesByHour = new Map<number, Map<string, CheckStatus>>();

  /** Notes a status at a time. `pending` says nothing about the hour, so it is ignored. */
  record(name: string, status: CheckStatus, atMs: number): void {
    if (status === 'pending') return;
    const statuses = getOrAdd(this.statusesByHour, Math.floor(atMs / HOUR_MS), () => new Map<string, CheckStatus>());
    statuses.set(name, findWorstStatus([status, statuses.get(name) ?? 'ok']));
  }

  /** Returns the worst status in each of the last 24 hours, oldest first. An hour without a result is null. */
  read(name: string, nowMs: number): StatusHistory {
    const firstHour = getFirstHour(nowMs);
    return Array.from({ length: HOURS }, (_, index) => this.statusesByHour.get(firstHour + index)?.get(name) ?? null);
  }

  /** Drops the hours that `read` no longer returns. */
  dropOld(nowMs: number): void {
    for (const hour of this.statusesByHour.keys()) if (hour < getFirstHour(nowMs)) this.statusesByHour.delete(hour);
  }

  /** Drops the history of all other names. */
  keepOnly(names: ReadonlySet<string>): void {
    for (const statuses of this.statusesByHour.values()) {
      for (const name of statuses.keys()) if (!names.has(name)) statuses.delete(name);
    }
  }
}

function getFirstHour(nowMs: number): number {
  return Math.floor(nowMs / HOUR_MS) - HOURS + 1;
}
