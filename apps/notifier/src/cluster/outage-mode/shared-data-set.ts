import type { RedisCheck } from './state-phase';

/** The data in Redis as a whole, with the ID ("epoch") that identifies it. `RedisEpoch` describes the lock. */
export abstract class SharedDataSet {
  /** The name under which this notifier takes locks. */
  abstract readonly instance: string;
  /** The value of the epoch while this notifier holds the restore lock. */
  abstract readonly restoring: string;
  /** Checks the health of Redis. Throws if it can't be used. */
  abstract check(): Promise<RedisCheck>;
  /** Acquires or renews the restore lock. Returns false if the epoch is no longer `expected`. */
  abstract take(expected: string, position: number): Promise<boolean>;
  /** Completes a restore by setting a new epoch, and returns it. Null if another notifier has taken the lock. */
  abstract publish(): Promise<string | null>;
  /** Loads the whole state into memory, and calls `onProgress` after each batch. */
  abstract load(onProgress: () => void): Promise<void>;
}
