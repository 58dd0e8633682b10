import type { ActiveTarget } from '@tocsin/api/targets';

export const healthFilters = { all: 'All', down: 'Down', unknown: 'Not scraped yet', up: 'Up' } as const;
export type HealthFilter = keyof typeof healthFilters;

const rank: Readonly<Record<ActiveTarget['health'], number>> = { down: 0, unknown: 1, up: 2 };

/** Filters targets by health and by `text` in their job, URL, labels, or error. Targets that are down come first. */
export function filterTargets(targets: readonly ActiveTarget[], filter: HealthFilter, text: string): ActiveTarget[] {
  const wanted = text.trim().toLowerCase();
  return targets
    .filter((target) => (filter === 'all' || target.health === filter) && searchedText(target).includes(wanted))
    .sort(
      (a, b) =>
        rank[a.health] - rank[b.health] ||
        a.scrapePool.localeCompare(b.scrapePool) ||
        a.scrapeUrl.localeCompare(b.scrapeUrl, undefined, { numeric: true }),
    );
}

function searchedText({ scrapePool, scrapeUrl, labels, lastError }: ActiveTarget): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
  return [scrapePool, scrapeUrl, lastError, ...pairs].join('\n').toLowerCase();
}
