import type { TimelineEvent } from './timeline-event';

type State = NonNullable<TimelineEvent['state']>;

/** The last state that timeline events reported for each key, such as what suppresses the alerts of a group. */
export class EventStates {
  /** In the order of their batches. */
  private readonly states = new Map<string, { value: string; batch: string }>();

  /** Returns false if an event repeats the last state. `batch`: ID of the batch that stores the event. */
  update(state: State | undefined, batch = ''): boolean {
    if (state === undefined) return true;
    const { key, value } = state;
    if ((this.states.get(key)?.value ?? '') === value) return false;
    this.states.delete(key);
    if (value !== '') this.states.set(key, { value, batch });
    return true;
  }

  /** Forgets the states that events of this batch or of earlier ones reported. */
  forgetUpTo(last: string): void {
    for (const [key, { batch }] of this.states) {
      if (batch > last) return;
      this.states.delete(key);
    }
  }
}
