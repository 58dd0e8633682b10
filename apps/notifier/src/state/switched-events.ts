import { type StatePorts } from './state-ports';
import { type StateSwitch } from './state-switch.service';

/** Passes on events of the state in use. */
export class SwitchedEvents<Event> {
  private readonly listeners: ((event: Event) => void)[] = [];
  /** The shared state comes back into use after each outage, and needs only one subscription. */
  private readonly subscribed = new WeakSet<StatePorts>();

  constructor(
    private readonly state: StateSwitch,
    private readonly subscribe: (ports: StatePorts, listener: (event: Event) => void) => void,
  ) {
    this.follow(state.current);
    state.onSwitch((_, after) => this.follow(after));
  }

  listen(listener: (event: Event) => void): void {
    this.listeners.push(listener);
  }

  emit(event: Event): void {
    for (const listener of this.listeners) listener(event);
  }

  private follow(ports: StatePorts): void {
    if (this.subscribed.has(ports)) return;
    this.subscribed.add(ports);
    this.subscribe(ports, (event) => {
      if (this.state.current === ports) this.emit(event);
    });
  }
}
