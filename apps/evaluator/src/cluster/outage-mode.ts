/** Whether this evaluator is in outage mode: it has lost Redis, and evaluates all rule groups by itself. */
export abstract class OutageMode {
  /** Whether Redis passed the last check. Always true without Redis. */
  abstract readonly isAvailable: boolean;
  /**
   * Whether the evaluator is in outage mode. False during the grace period, although Redis is already unavailable then.
   */
  abstract readonly isInOutageMode: boolean;
  /** When outage mode began, in epoch ms. Null if the evaluator is not in outage mode. */
  abstract readonly outageModeSinceMs: number | null;
  /** Calls `listener` whenever the evaluator enters or leaves outage mode. */
  abstract onSwitch(listener: () => void): void;
  /** Returns the reason that `/-/ready` reports. Null if the evaluator is ready. */
  abstract notReadyBecause(): string | null;
}

/** The outage mode of an evaluator without Redis, which is never entered. */
export const NO_OUTAGE: OutageMode = {
  isAvailable: true,
  isInOutageMode: false,
  outageModeSinceMs: null,
  onSwitch: () => {},
  notReadyBecause: () => null,
};
