import type { ActiveTarget } from '@tocsin/api/targets';
import { appendTo } from '@tocsin/common/collections';
import { compareTexts } from '../../components/texts';

export const healthFilters = { all: 'All', down: 'Down', unknown: 'Not scraped', up: 'Up' } as const;
type HealthFilter = keyof typeof healthFilters;

const rank: Readonly<Record<ActiveTarget['health'], number>> = { down: 0, unknown: 1, up: 2 };

/** Filters targets by health and by `text` in their job, URL, labels, or error. Targets that are down come first. */
export function filterTargets(targets: readonly ActiveTarget[], filter: HealthFilter, text: string): ActiveTarget[] {
  const wanted = text.trim().toLowerCase();
  return targets
    .filter((target) => (filter === 'all' || target.health === filter) && searchedText(target).includes(wanted))
    .sort(
      (a, b) =>
        rank[a.health] - rank[b.health] ||
        compareTexts(a.scrapePool, b.scrapePool) ||
        compareTexts(a.scrapeUrl, b.scrapeUrl),
    );
}

/** Returns each job's name with its targets, keeping their order. */
export function groupByJob(targets: readonly ActiveTarget[]): [job: string, targets: ActiveTarget[]][] {
  const targetsByJob = new Map<string, ActiveTarget[]>();
  for (const target of targets) appendTo(targetsByJob, target.scrapePool, target);
  return [...targetsByJob];
}

export function getTargetKey({ scrapePool, scrapeUrl, labels }: ActiveTarget): string {
  return `${scrapePool} ${scrapeUrl} ${JSON.stringify(labels)}`;
}

export function getTargetName({ labels, scrapeUrl }: ActiveTarget): string {
  return labels['instance'] ?? scrapeUrl;
}

function searchedText({ scrapePool, scrapeUrl, labels, lastError }: ActiveTarget): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
  return [scrapePool, scrapeUrl, lastError, ...pairs].join('\n').toLowerCase();
}
