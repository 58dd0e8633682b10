import type { AlertChange, AlertCommit, AlertStore, AlertView } from '../alerts/alert-store';
import type { StateSwitch } from './state-switch.service';
import { SwitchedEvents } from './switched-events';
import { differencesOf, SwitchedView } from './switched-view';

/** The alert store of the state in use. */
export class SwitchedAlertStore implements AlertStore {
  readonly alerts: AlertView;
  private readonly changes: SwitchedEvents<readonly AlertChange[]>;

  constructor(private readonly state: StateSwitch) {
    this.alerts = new SwitchedView(() => state.current.alertStore.alerts);
    this.changes = new SwitchedEvents(state, ({ alertStore }, listener) => alertStore.onChange(listener));
    state.onSwitch((before, after) => {
      const alerts = differencesOf(before.alertStore.alerts, after.alertStore.alerts, ({ fingerprint }) => fingerprint);
      if (alerts.length > 0) this.changes.emit(alerts.map(({ id, ...change }) => ({ fingerprint: id, ...change })));
    });
  }

  get position(): number {
    return this.state.current.alertStore.position;
  }

  commit(commit: AlertCommit): Promise<readonly string[]> {
    return this.state.runDurably(({ alertStore }) => alertStore.commit(commit));
  }

  reached(position: number, timeoutMs: number): Promise<boolean> {
    return this.state.run(({ alertStore }) => alertStore.reached(position, timeoutMs));
  }

  onChange(listener: (changes: readonly AlertChange[]) => void): void {
    this.changes.listen(listener);
  }
}
