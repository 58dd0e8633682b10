// Corrects the replay of rules with what the timeline recorded, so that a flaw in the replay can't hide a lost alert.
import { getOrAdd } from '@tocsin/common/collections';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { createLabels, formatLabelSet, type Labels, labelValue } from '@tocsin/labels/label-set';
import { type Firing, FiringIndex, getAlertName, isWithin, type Period } from './firing';
import type { Recording } from './recording';
import { mapSides, type Sides } from './side';

/** The result of replaying rules. */
export interface Replay {
  readonly firings: Sides<readonly Firing[]>;
  /** The names of the replayed rules. */
  readonly names: ReadonlySet<string>;
  /** The names of the replayed rules that the change deletes rather than renames. */
  readonly deletedNames: ReadonlySet<string>;
}

/** The alerts that a backtest simulates. */
interface ReconciledFirings {
  readonly firings: Sides<FiringIndex>;
  /**
   * The acknowledged firings of replayed rules that the base's version doesn't produce, oldest first. The replay says
   * nothing about them, so they are simulated as recorded.
   */
  readonly unreproduced: readonly Firing[];
}

/** Returns the firings of both sides: those of the replayed rules, and the recorded ones of all other rules. */
export function reconcileReplay(recording: Recording, replay: Replay, period: Period): ReconciledFirings {
  const base = new FiringIndex(replay.firings.before);
  const corrector = new FiringCorrector(recording.firings, base);
  const replayed = mapSides(replay.firings, (firings) => firings.flatMap((firing) => corrector.correct(firing)));

  const isReplayed = (firing: Firing): boolean => replay.names.has(getAlertName(firing));
  const others = recording.firings.all.filter((firing) => !isReplayed(firing));
  const acknowledged = listAcknowledged(recording, period).filter(isReplayed);
  const unreproduced = acknowledged.filter((firing) => base.listCounterparts(firing).length === 0);
  const changed = new FiringIndex(replayed.after);
  const keptAfter = unreproduced.filter((firing) => {
    return !replay.deletedNames.has(getAlertName(firing)) && changed.listCounterparts(firing).length === 0;
  });
  const before = new FiringIndex([...others, ...unreproduced, ...replayed.before]);
  const after = new FiringIndex([...others, ...keptAfter, ...replayed.after]);
  return { firings: { before, after }, unreproduced };
}

/** Returns the firings that someone acknowledged within the period, oldest first. */
function listAcknowledged({ responses, firings }: Recording, period: Period): Firing[] {
  const acknowledgements = responses.filter(({ action, atMs }) => action === 'acknowledged' && isWithin(atMs, period));
  const acknowledged = new Set(acknowledgements.flatMap((response) => response.firings));
  return firings.all.filter((firing) => acknowledged.has(firing));
}

/** Completes replayed firings with the labels and start times of their recorded counterparts. */
class FiringCorrector {
  private readonly baseFiringsByRecorded = new Map<Firing, readonly Firing[]>();

  constructor(
    private readonly recorded: FiringIndex,
    private readonly base: FiringIndex,
  ) {}

  /**
   * Returns a replayed firing with the labels that it would really have had, such as external labels. Returns
   * several firings if its counterparts differ in those labels, as the alerts of two Prometheus servers do.
   */
  correct(firing: Firing): Firing[] {
    const correctedByLabels = new Map<string, Firing>();
    for (const recorded of this.recorded.listCounterparts(firing)) {
      const labels = this.addMissingLabels(firing, recorded);
      getOrAdd(correctedByLabels, formatLabelSet(labels), () => {
        return { ...withRecordedStart(firing, recorded), labels, fingerprint: fingerprint(labels) };
      });
    }
    return correctedByLabels.size === 0 ? [firing] : [...correctedByLabels.values()];
  }

  /**
   * Returns the labels of `firing`, plus those that only `recorded` has. A label isn't added if the base's replay has
   * it, because then the change has removed it.
   */
  private addMissingLabels(firing: Firing, recorded: Firing): Labels {
    const baseFirings = getOrAdd(this.baseFiringsByRecorded, recorded, () => this.base.listCounterparts(recorded));
    const isMissing = (name: string): boolean =>
      [firing, ...baseFirings].every(({ labels }) => labelValue(labels, name) === undefined) &&
      firing.replay?.changedLabels.includes(name) !== true;
    const missing = Object.entries(recorded.labels).filter(([name]) => isMissing(name));
    return createLabels([...Object.entries(firing.labels), ...missing]);
  }
}

/** Gives a firing that began before the replay its real start, so that its escalation is as far along as it was. */
function withRecordedStart(firing: Firing, { startsAtMs, receivedAtMs, arrivalOrder }: Firing): Firing {
  if (firing.replay?.isStartUnknown !== true || receivedAtMs >= firing.receivedAtMs) return firing;
  return { ...firing, startsAtMs, receivedAtMs, arrivalOrder };
}
