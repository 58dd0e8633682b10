import type { Readiness } from '@tocsin/http/server/health.controller';
import { notReadyBecause, readyNote, type StateStatus } from './state-status';

export interface StateReadinessOptions {
  /** Null: the state is embedded. */
  readonly status: () => StateStatus | null;
  readonly graceMs: number;
  /** Why the available state cannot be used yet. Null: it can. */
  readonly notUsableBecause: () => string | null;
  /** Why embedded state cannot be written to disk. Null: it can. */
  readonly writeProblem: () => string | null;
}

export class StateReadiness implements Readiness {
  private isRestored = false;

  constructor(private readonly options: StateReadinessOptions) {}

  /** From now on the API can be used. */
  stateRestored(): void {
    this.isRestored = true;
  }

  notReadyBecause(): string | null {
    const { status, graceMs, notUsableBecause } = this.options;
    const state = status();
    return (state && notReadyBecause(state, graceMs)) ?? notUsableBecause();
  }

  /** Why the API cannot answer. Unlike readiness, this ends when the state has been restored for the first time. */
  apiUnavailableBecause(): string | null {
    return this.isRestored ? null : (this.notReadyBecause() ?? 'the state is being restored');
  }

  note(): string | null {
    const { status, writeProblem } = this.options;
    const state = status();
    if (state !== null) return readyNote(state);
    const problem = writeProblem();
    return problem && `${problem}; the notifier works, but keeps new state in memory only`;
  }
}
