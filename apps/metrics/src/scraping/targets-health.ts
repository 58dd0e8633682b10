import { listDownJobs, type TargetsHealth } from '@tocsin/api/health';
import { findMax } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { ScrapeTarget } from './target-labels';
import type { LastScrape } from './target-loop.task';

/** A target and its last scrape, which is null before the first one. */
interface ScrapedTarget {
  readonly target: Pick<ScrapeTarget, 'labels'>;
  readonly last: LastScrape | null;
}

const MAX_NAMED = 3;

/** Counts the targets that are up and down, and names those that have been down for longest. */
export function summarizeTargets(targets: readonly ScrapedTarget[]): TargetsHealth {
  const scraped = targets.flatMap(({ target, last }) => (last === null ? [] : [{ labels: target.labels, ...last }]));
  const down = scraped.filter(({ isUp }) => !isUp).sort(ascending('sinceMs'));
  const latestMs = findMax(scraped, ({ atMs }) => atMs);
  return {
    total: targets.length,
    up: scraped.length - down.length,
    down: down.length,
    longestDown: down.slice(0, MAX_NAMED).map(({ labels, error, sinceMs }) => ({
      instance: labels['instance'] ?? '',
      error: error ?? '',
      since: formatRfc3339Millis(sinceMs),
    })),
    downJobs: listDownJobs(
      targets.map(({ target, last }) => ({ labels: target.labels, isDown: last?.isUp === false })),
    ),
    scrapedAt: scraped.length === 0 ? null : formatRfc3339Millis(latestMs),
  };
}
