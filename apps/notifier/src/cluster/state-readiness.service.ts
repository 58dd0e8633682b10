import { Injectable } from '@nestjs/common';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Readiness } from '@tocsin/http/server/base.controller';
import { DowntimeRecoveryService } from '../storage/alerts/downtime-recovery.service';
import { StateConnection } from '../storage/connection/state-connection';
import type { StateStatus } from '../storage/connection/state-status';
import { RedisStateOptions } from './outage-mode/outage-mode.service';

/** Determines from the state's availability whether the notifier is ready and can serve the API. */
@Injectable()
export class StateReadiness implements Readiness {
  private isRestored = false;

  constructor(
    private readonly options: RedisStateOptions,
    private readonly connection: StateConnection,
    private readonly downtimeRecovery: DowntimeRecoveryService,
  ) {}

  /** Lets requests that need the state through from now on. */
  stateRestored(): void {
    this.isRestored = true;
  }

  notReadyBecause(): string | null {
    const state = this.connection.status();
    return (
      (state && notReadyBecause(state, this.options.redisOutageGraceMs)) ?? this.downtimeRecovery.notReadyBecause()
    );
  }

  /**
   * Returns why the API is unavailable, or null once the state has been restored. Unlike readiness, it stays null in a
   * later Redis outage. The server checks it for routes below `/api/v2` and those with the flag `needsState`.
   */
  readonly apiUnavailableBecause = (): string | null =>
    this.isRestored ? null : (this.notReadyBecause() ?? 'the state is being restored');

  note(): string | null {
    const state = this.connection.status();
    if (state !== null) return readyNote(state);
    // Leave out the details after the colon, because they can reveal file paths. The full error is in the log.
    const problem = this.connection.writeProblem()?.split(':')[0] ?? null;
    return problem && `${problem}; the notifier works, but keeps new state in memory only`;
  }
}

/** Returns why this notifier isn't ready, or null if it is. */
export function notReadyBecause({ phase, isAvailable }: StateStatus, graceMs: number): string | null {
  switch (phase) {
    case 'starting':
      if (isAvailable) return 'the state is being read from Redis';
      return `Redis is unavailable; this notifier will enter outage mode ${graceMs / 1_000} s after its start`;
    case 'shared':
      return isAvailable
        ? null
        : `Redis is unavailable; this notifier will enter outage mode after ${graceMs / 1_000} s`;
    case 'restoring':
      return 'the state is being restored to Redis';
    case 'outage':
      return null;
  }
}

/** Returns a note for the response of `/-/ready`, or null outside of outage mode. */
export function readyNote({ phase, reachedAtMs }: StateStatus): string | null {
  if (phase !== 'outage') return null;
  const since = reachedAtMs === null ? 'since the start' : `since ${formatRfc3339Millis(reachedAtMs)}`;
  return `Redis unavailable ${since}: this notifier is in outage mode; notifications may be duplicated`;
}
