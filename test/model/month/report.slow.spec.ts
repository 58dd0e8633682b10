import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type Random, randomFrom } from '../../support/random';
import { LIMIT_MS, listSeeds } from '../many-traces';
import { type Episode, loadMonthConfig, MONTH_MS, playMonth, withLongerFor } from './month';

const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;
const BURSTS = 16;

/** Returns bursts of mostly short episodes. In some of them, the alert flaps, or fires for a second instance. */
function drawEpisodes(random: Random): Episode[] {
  const drawMs = (fromMinutes: number, toMinutes: number): number => {
    return random.integer(fromMinutes * MINUTE_MS, toMinutes * MINUTE_MS);
  };
  const episodes: Episode[] = [];
  for (let burst = 0; burst < BURSTS; burst++) {
    const burstMs = (burst * MONTH_MS) / BURSTS + drawMs(0, 24 * 60);
    for (const instance of ['web1', 'web2'].slice(0, random.pick([1, 1, 2]))) {
      let startMs = burstMs + drawMs(0, 10);
      for (let flaps = random.pick([1, 1, 2, 4]); flaps > 0; flaps--) {
        const endMs = startMs + drawMs(0.1, random.pick([3, 8, 25]));
        const acknowledgedAtMs = random.integer(1, 8) === 1 ? startMs + drawMs(2.5, 5) : null;
        episodes.push({ alertname: 'Noisy', instance, startMs, endMs, acknowledgedAtMs });
        startMs = endMs + drawMs(1, 25);
      }
    }
  }
  return episodes;
}

describe('the report of a random month', () => {
  it('promises the number of escalations that a run with the longer "for" has', { timeout: LIMIT_MS }, async () => {
    let promises = 0;
    for (const seed of listSeeds({ long: 200, all: 10 })) {
      const random = randomFrom(seed);
      const grouping = {
        groupBy: random.pick(['alertname', 'alertname, instance']),
        groupWait: random.pick(['10s', '30s', '2m']),
        groupInterval: random.pick(['1m', '5m']),
      };
      const config = await loadMonthConfig(grouping);
      const episodes = drawEpisodes(random);
      const { advice } = await playMonth(episodes, config);
      for (const { by, remaining } of advice[0]?.longerFor ?? []) {
        const { total } = await playMonth(withLongerFor(episodes, 'Noisy', parseInt(by) * MINUTE_MS), config);
        expect.soft(remaining, `+${by} with TOCSIN_SEED=${seed}, ${JSON.stringify(grouping)}`).toBe(total.escalations);
        promises++;
      }
    }
    expect(promises).toBeGreaterThan(0);
  });
});

/** The name, the instance, the start, the duration, and the time to acknowledge. Times are in seconds. */
type EpisodeRow = [string, string, number, number, number | null];

describe('the report of a typical month', () => {
  it('gives advice only for the alert that resolves by itself', { timeout: LIMIT_MS }, async () => {
    const rows = JSON.parse(readFileSync(new URL('episodes.json', import.meta.url), 'utf8')) as EpisodeRow[];
    const episodes = rows.map(([alertname, instance, start, duration, delay]): Episode => {
      const acknowledgedAtMs = delay === null ? null : (start + delay) * SECOND_MS;
      return {
        alertname,
        instance,
        startMs: start * SECOND_MS,
        endMs: (start + duration) * SECOND_MS,
        acknowledgedAtMs,
      };
    });
    const config = await loadMonthConfig({ groupBy: 'alertname', groupWait: '30s', groupInterval: '5m' });
    const { total, alerts, advice } = await playMonth(episodes, config);

    expect(total.escalations).toBe(70);
    const highCpu = alerts.find(({ alertname }) => alertname === 'HighCpu');
    expect(highCpu).toMatchObject({ escalations: 40, acknowledged: 2, autoResolved: 38 });
    expect(advice.map(({ alertname }) => alertname)).toEqual(['HighCpu']);
    const longer = await playMonth(withLongerFor(episodes, 'HighCpu', 5 * MINUTE_MS), config);
    const remaining = longer.alerts.find(({ alertname }) => alertname === 'HighCpu')?.escalations;
    expect(advice[0]?.longerFor.slice(1, 3)).toEqual([
      { by: '5m', remaining, acknowledgedAvoided: 2 },
      { by: '10m', remaining: 0, acknowledgedAvoided: 2 },
    ]);
  });
});
