import type { Clock } from '@tocsin/common/time/clock';
import type {
  FailedNotificationIndex,
  FailedNotificationPage,
  LoadedRecords,
  NotificationLog,
  RecordWrite,
  RecordWriteResult,
} from '../notifications/notification-log';
import type { RememberedDueTimes } from './remembered-due-times';
import type { StateSwitch } from './state-switch.service';

/** The notification log of the state in use. */
export class SwitchedNotificationLog implements NotificationLog, FailedNotificationIndex {
  constructor(
    private readonly state: StateSwitch,
    private readonly clock: Clock,
    /** Gets the next due times of flushed groups. */
    private readonly dueTimesOfGroups: RememberedDueTimes,
  ) {}

  load(groupIds: readonly string[]): Promise<LoadedRecords> {
    return this.state.run(({ records }) => records.load(groupIds));
  }

  async write(writes: readonly RecordWrite[]): Promise<readonly RecordWriteResult[]> {
    const results = await this.state.run(({ records }) => records.write(writes));
    writes.forEach(({ groupId, fence }, index) => {
      if (results[index] !== 'written' || fence?.queue !== 'groups' || fence.next === null) return;
      this.dueTimesOfGroups.remember(groupId, fence.next.unchanged, this.clock.nowMs());
    });
    return results;
  }

  expire(groups: readonly { groupId: string; expiresAtMs: number }[]): Promise<void> {
    return this.state.run(({ records }) => records.expire(groups));
  }

  failedNotifications(limit: number, cursor: string): Promise<FailedNotificationPage> {
    return this.state.run(({ records }) => records.failedNotifications(limit, cursor));
  }

  failedCount(): Promise<number> {
    return this.state.run(({ records }) => records.failedCount());
  }
}
