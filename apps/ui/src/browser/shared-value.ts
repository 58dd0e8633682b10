import { useSyncExternalStore } from 'react';

/** A value that several components show. */
export class SharedValue<T> {
  private readonly listeners = new Set<() => void>();

  constructor(private value: T) {}

  readonly get = (): T => this.value;

  set(value: T): void {
    this.value = value;
    for (const listener of this.listeners) listener();
  }

  /** A hook: renders the component again after each change. */
  use(): T {
    return useSyncExternalStore(this.subscribe, this.get);
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  };
}
