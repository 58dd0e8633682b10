import { addDelaysAndReassignments } from './delays-and-reassignments';
import { type Night, randomNight, SECOND_MS } from './night';
import { addRandomOverrides } from './overrides';
import { playNight } from './play-night';
import { listBrokenPromises } from './promises';
import { describeNight } from './story';

/** Plays the night of a seed. Returns the promises that it breaks and its events, or null if it keeps them all. */
export async function checkNight(seed: number): Promise<string | null> {
  const played = await playNight(addDelaysAndReassignments(addRandomOverrides(addUnevenSteps(randomNight(seed)))));
  const broken = listBrokenPromises(played);
  if (broken.length === 0) return null;
  return [`night ${seed}:`, ...broken, '', ...describeNight(played), ''].join('\n');
}

/**
 * Moves the later steps of every third night off the whole minute. They then run between two regular flushes, and less
 * than a minute after other pages.
 */
function addUnevenSteps(night: Night): Night {
  if (night.seed % 3 !== 0) return night;
  const offsetMs = (5 + (night.seed % 47)) * SECOND_MS;
  const policies = night.policies.map((policy) => {
    const steps = policy.steps.map((step, index) => ({ ...step, afterMs: step.afterMs + index * offsetMs }));
    return { ...policy, steps };
  });
  return { ...night, policies };
}
