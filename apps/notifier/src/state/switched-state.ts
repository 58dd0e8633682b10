import type { Clock } from '@tocsin/common/time/clock';
import { ACKNOWLEDGEMENTS } from '../on-call/acknowledgement-store';
import { SILENCES } from '../silences/silence-codec';
import type { KnownGroups } from './known-groups';
import { openLocalState } from './local-state.store';
import { MergeBackService } from './merge-back.service';
import type { NotificationReplica } from './notification-replica';
import { type OutageModeOptions, OutageModeService } from './outage-mode.service';
import { RememberedDueTimes } from './remembered-due-times';
import type { StatePorts } from './state-ports';
import { StateSwitch } from './state-switch.service';
import { SwitchedAlertStore } from './switched-alert.store';
import { SwitchedDueQueue } from './switched-due-queue.store';
import { SwitchedLiveness } from './switched-liveness.store';
import { SwitchedNotificationLog } from './switched-notification-log.store';
import { SwitchedRowStore } from './switched-row.store';

export interface SwitchedState {
  readonly shared: StatePorts;
  /** They forward to the shared state or to a local one. */
  readonly ports: StatePorts;
  readonly stateSwitch: StateSwitch;
  readonly dueTimes: RememberedDueTimes;
}

export function createSwitchedState(shared: StatePorts, clock: Clock): SwitchedState {
  const dueTimes = new RememberedDueTimes();
  const stateSwitch = new StateSwitch(shared, clock);
  const ports = {
    alertStore: new SwitchedAlertStore(stateSwitch),
    silences: new SwitchedRowStore(SILENCES, stateSwitch, ({ silences }) => silences),
    acknowledgements: new SwitchedRowStore(ACKNOWLEDGEMENTS, stateSwitch, (ports) => ports.acknowledgements),
    records: new SwitchedNotificationLog(stateSwitch, clock, dueTimes),
    flushQueue: new SwitchedDueQueue(stateSwitch, 'flushQueue', clock, dueTimes),
    deliveryQueue: new SwitchedDueQueue(stateSwitch, 'deliveryQueue', clock, null),
    liveness: new SwitchedLiveness(stateSwitch),
  };
  return { shared, ports, stateSwitch, dueTimes };
}

export interface OutageOptions extends Omit<OutageModeOptions, 'stateSwitch' | 'shared' | 'openLocal' | 'mergeBack'> {
  /** Contains the notifications of the shared log. */
  readonly replica: NotificationReplica;
  readonly groups: () => KnownGroups;
  /** Called with the number of notifications that were sent while this notifier worked alone. */
  readonly onNotified: (count: number) => void;
}

/** The service that switches between the shared and the local state. It has to be started. */
export function createOutageMode(state: SwitchedState, options: OutageOptions): OutageModeService {
  const { shared, stateSwitch, dueTimes } = state;
  const { replica, groups, clock, onNotified } = options;
  const merging = new MergeBackService(shared, replica, groups, clock);
  return new OutageModeService({
    ...options,
    stateSwitch,
    shared,
    openLocal: (reachedAtMs) =>
      openLocalState({ shared, replica, dueTimes, groups: groups(), reachedAtMs, clock, onNotified }),
    mergeBack: (local, lostData) => merging.mergeBack(local, lostData),
  });
}
