import type { TimelineEvent } from './timeline-event';

type State = NonNullable<TimelineEvent['state']>;

/** The last state that timeline events reported for each key, such as what suppresses the alerts of a group. */
export class EventStates {
  private readonly states = new Map<string, { value: string; batch: string }>();

  /** Returns false if an event repeats the last state. `batch`: ID of the batch that stores the event. */
  update(state: State | undefined, batch = ''): boolean {
    if (state === undefined) return true;
    const { key, value } = state;
    if ((this.states.get(key)?.value ?? '') === value) return false;
    if (value === '') this.states.delete(key);
    else this.states.set(key, { value, batch });
    return true;
  }

  /** Forgets the state of a key if an event of this batch reported it. */
  forget({ key }: State, batch: string): void {
    if (this.states.get(key)?.batch === batch) this.states.delete(key);
  }
}
