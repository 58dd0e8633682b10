import { isResolved } from '@tocsin/labels/alert';
import type { NotifierHistory } from '@tocsin/notifier/backtest/recording';
import type { Timeline, TimelineEvent } from '@tocsin/notifier/timeline/timeline-event';
import { EventStates } from '@tocsin/notifier/timeline/timeline-store';
import type { ModelNotifier } from '../model-notifier';

/** The timeline that the notifiers of a night share. */
export class NightTimeline implements Timeline {
  private readonly events: TimelineEvent[] = [];
  private readonly states = new EventStates();

  record(event: TimelineEvent): void {
    if (this.states.update(event.state)) this.events.push(event);
  }

  /** Returns what a notifier's API would tell a backtest at `nowMs`. `notifier` is undefined if none is running. */
  toHistory(notifier: ModelNotifier | undefined, nowMs: number): NotifierHistory {
    return {
      events: this.events.toSorted((a, b) => a.atMs - b.atMs),
      alerts: [...(notifier?.alerts.values() ?? [])].filter((alert) => !isResolved(alert, nowMs)),
      silences: [...(notifier?.silences ?? [])],
      overriddenShifts: [],
    };
  }
}
