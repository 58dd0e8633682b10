import { addBrokenNotifier } from './broken-notifier';
import { addDelaysAndReassignments } from './delays-and-reassignments';
import { addGapsAndLinks } from './gaps-and-links';
import { type Night, randomNight, SECOND_MS } from './night';
import { addRandomOverrides } from './overrides';
import { playNight } from './play-night';
import { listBrokenPromises } from './promises';
import { randomStorm, withChurn } from './storms';
import { describeNight } from './story';

/** Plays the night of a seed. Returns the promises that it breaks and its events, or null if it keeps them all. */
export async function checkNight(seed: number, night = addBrokenNotifier(createNight(seed))): Promise<string | null> {
  const played = await playNight(night);
  const broken = listBrokenPromises(played);
  if (broken.length === 0) return null;
  return [`night ${seed}:`, ...broken, '', ...describeNight(played), ''].join('\n');
}

/** Of eight nights, one is a storm of many groups, and one has flapping or changing alerts to which no one responds. */
export function createNight(seed: number): Night {
  if (seed % 8 === 4) return addGapsAndLinks(addUnevenSteps(randomStorm(seed)));
  const night = addDelaysAndReassignments(addRandomOverrides(addUnevenSteps(randomNight(seed))));
  if (seed % 16 === 8) return withChurn(night);
  return seed % 8 === 0 ? night : addGapsAndLinks(night);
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
