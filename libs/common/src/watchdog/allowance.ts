/**
 * During startup, the limit grows by this multiple of the CPU time used so far. Restoring the alerts blocks the thread
 * for about four times as long as reading them did, however large the state and however slow the machine is.
 */
const STARTUP_FACTOR = 10;

/** A large heap raises the limit, because switching to outage mode visits every alert in one turn of the event loop. */
const SMALL_HEAP_MIB = 128;
const MS_PER_HEAP_MIB = 100;

const MIB = 1_024 * 1_024;

/** The main thread's state and resource usage at a heartbeat. */
interface MainThreadUsage {
  readonly isStarting: boolean;
  /** The CPU time since the process started, in whole ms. */
  readonly cpuMs: number;
  readonly heapBytes: number;
}

/** Returns how much CPU time a large state adds to the watchdog's limit, in whole ms. */
export function getAllowanceMs({ isStarting, cpuMs, heapBytes }: MainThreadUsage): number {
  const forStartupMs = isStarting ? STARTUP_FACTOR * cpuMs : 0;
  const forHeapMs = MS_PER_HEAP_MIB * Math.max(0, Math.floor(heapBytes / MIB) - SMALL_HEAP_MIB);
  return forStartupMs + forHeapMs;
}
