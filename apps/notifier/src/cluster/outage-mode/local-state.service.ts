import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { type LocalState, openLocalState } from './local-state.store';
import { OutageMetrics } from './outage.metrics';
import { NotificationReplica } from '../replica/replicated-notification-log.store';
import { GroupSource } from '../ports/state-ports';
import { SwitchedState } from './switched-state.store';

/** Copies what this notifier knows of the shared state into a local state for outage mode. */
@Injectable()
export class LocalStateService {
  constructor(
    private readonly state: SwitchedState,
    private readonly replica: NotificationReplica,
    private readonly groups: GroupSource,
    private readonly metrics: OutageMetrics,
    private readonly clock: Clock,
  ) {}

  /** Creates a local state. `LocalStateOptions` describes the two times. */
  open(reachedAtMs: number, steadyAtMs: number): Promise<LocalState> {
    const { replica, clock } = this;
    const { shared, dueTimes } = this.state;
    const onNotified = (count: number) => this.metrics.notified(count);
    const groups = this.groups.read();
    return openLocalState({ shared, replica, dueTimes, groups, reachedAtMs, steadyAtMs, clock, onNotified });
  }
}
