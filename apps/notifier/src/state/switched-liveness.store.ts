import type { Beat, Liveness, RestoreLockRequest, RestoreProgress } from '../alerts/liveness.store';
import type { StateSwitch } from './state-switch.service';

/** The liveness of the state in use. */
export class SwitchedLiveness implements Liveness {
  constructor(private readonly state: StateSwitch) {}

  beat(nowMs: number): Promise<Beat> {
    return this.state.run(({ liveness }) => liveness.beat(nowMs));
  }

  lastBeatMs(): Promise<number | null> {
    return this.state.run(({ liveness }) => liveness.lastBeatMs());
  }

  acquireRestoreLock(request: RestoreLockRequest): Promise<RestoreProgress | null> {
    return this.state.run(({ liveness }) => liveness.acquireRestoreLock(request));
  }

  recovered(owner: string, nowMs: number): Promise<void> {
    return this.state.run(({ liveness }) => liveness.recovered(owner, nowMs));
  }
}
