import { addDelaysAndReassignments } from './delays-and-reassignments';
import { randomNight } from './night';
import { addRandomOverrides } from './overrides';
import { playNight } from './play-night';
import { listBrokenPromises } from './promises';
import { describeNight } from './story';

/** Plays the night of a seed. Returns the promises that it breaks and its events, or null if it keeps them all. */
export async function checkNight(seed: number): Promise<string | null> {
  const played = await playNight(addDelaysAndReassignments(addRandomOverrides(randomNight(seed))));
  const broken = listBrokenPromises(played);
  if (broken.length === 0) return null;
  return [`night ${seed}:`, ...broken, '', ...describeNight(played), ''].join('\n');
}
