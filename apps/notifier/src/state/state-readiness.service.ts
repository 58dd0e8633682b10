import { Injectable } from '@nestjs/common';
import type { Readiness } from '@tocsin/http/server/http-base.module';
import { OutageGuardService } from '../alerts/outage-guard.service';
import { StateConnection } from '../cluster/state-connection';
import type { StateStatus } from '../cluster/state-status';
import { RedisStateOptions } from './redis-connection.service';

@Injectable()
export class StateReadiness implements Readiness {
  private isRestored = false;

  constructor(
    private readonly options: RedisStateOptions,
    private readonly connection: StateConnection,
    private readonly outageGuard: OutageGuardService,
  ) {}

  /** From now on the API can be used. */
  stateRestored(): void {
    this.isRestored = true;
  }

  notReadyBecause(): string | null {
    const state = this.connection.status();
    return (state && notReadyBecause(state, this.options.redisOutageGraceMs)) ?? this.outageGuard.notReadyBecause();
  }

  /** Why the API cannot answer. Unlike readiness, this ends when the state has been restored for the first time. */
  readonly apiUnavailableBecause = (): string | null =>
    this.isRestored ? null : (this.notReadyBecause() ?? 'the state is being restored');

  note(): string | null {
    const state = this.connection.status();
    if (state !== null) return readyNote(state);
    // The error behind the colon can name files. The log has it.
    const problem = this.connection.writeProblem()?.split(':')[0] ?? null;
    return problem && `${problem}; the notifier works, but keeps new state in memory only`;
  }
}

/** Why this notifier cannot work. Null: it can. */
export function notReadyBecause({ phase, isAvailable }: StateStatus, graceMs: number): string | null {
  switch (phase) {
    case 'starting':
      return `Redis is unavailable; this notifier will work alone ${graceMs / 1_000} s after its start`;
    case 'shared':
      return isAvailable ? null : `Redis is unavailable; this notifier will work alone after ${graceMs / 1_000} s`;
    case 'restoring':
      return 'the state is being restored to Redis';
    case 'alone':
      return null;
  }
}

/** A note for the answer of a notifier that is ready. Null: none. */
export function readyNote({ phase, reachedAtMs }: StateStatus): string | null {
  if (phase !== 'alone') return null;
  const since = reachedAtMs === null ? 'since the start' : `since ${new Date(reachedAtMs).toISOString()}`;
  return `Redis unavailable ${since}: this notifier works alone, duplicate notifications possible`;
}
