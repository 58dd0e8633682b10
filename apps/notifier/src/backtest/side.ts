import type { NotifierConfig } from '../config/notifier-config';
import type { TimelineEvent } from '../timeline/timeline-event';
import { type Firing, FiringIndex, getAlertName } from './firing';
import type { FirstDeliveries } from './first-deliveries';
import type { Recording } from './recording';

/** One value for the files in `--base`, and one for the changed files. */
export interface Sides<Value> {
  readonly before: Value;
  readonly after: Value;
}

/** What one side of a backtest simulates. */
export interface Side {
  readonly config: NotifierConfig;
  readonly firings: FiringIndex;
}

/** A side with the result of its simulation, which also covers the time before the period. */
export interface SimulatedSide extends Side {
  /** The `delivered` events, oldest first. */
  readonly deliveries: readonly TimelineEvent[];
  readonly firstDeliveries: FirstDeliveries;
}

/** Applies a function to both sides. */
export function mapSides<From, To>({ before, after }: Sides<From>, map: (side: From) => To): Sides<To> {
  return { before: map(before), after: map(after) };
}

/** Returns the firings of a side: the `replayed` ones, and the recorded ones whose names aren't in `replayedNames`. */
export function combineFirings(
  recording: Recording,
  replayed: readonly Firing[],
  replayedNames: ReadonlySet<string>,
): FiringIndex {
  const recorded = recording.firings.all.filter((firing) => !replayedNames.has(getAlertName(firing)));
  return new FiringIndex([...recorded, ...replayed.map((firing) => withRecordedStart(firing, recording))]);
}

/** Gives a firing that began before the replay its real start, so that its escalation is as far along as it was. */
function withRecordedStart(firing: Firing, recording: Recording): Firing {
  if (firing.replay?.isStartUnknown !== true) return firing;
  const [recorded] = recording.firings.listCounterparts(firing);
  if (recorded === undefined || recorded.receivedAtMs >= firing.receivedAtMs) return firing;
  return { ...firing, startsAtMs: recorded.startsAtMs, receivedAtMs: recorded.receivedAtMs };
}
