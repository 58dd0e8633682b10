import { randomNight } from './night';
import { playNight } from './play-night';
import { listBrokenPromises } from './promises';
import { describeNight } from './story';

/** The promises that the night of a seed breaks, and its story. Null: it keeps all. */
export async function checkNight(seed: number): Promise<string | null> {
  const played = await playNight(randomNight(seed));
  const broken = listBrokenPromises(played);
  if (broken.length === 0) return null;
  return [`night ${seed}:`, ...broken, '', ...describeNight(played), ''].join('\n');
}
