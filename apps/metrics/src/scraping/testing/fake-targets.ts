import type { Clock } from '@tocsin/common/time/clock';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import { type ScrapeFetcher, type ScrapeResponse, scrapeError } from '../scrape.client';

/** Targets of a test, by URL. */
export class FakeTargets {
  /** The response body for each URL, or an error that fails the scrape. Other URLs are unreachable. */
  readonly pages = new Map<string, string | Error>();
  /** When which URL was scraped, ms after the start. */
  readonly scrapes: (readonly [atMs: number, url: string])[] = [];
  /** How long a scrape takes, in milliseconds. */
  delayMs = 0;
  private readonly startMs: number;

  constructor(private readonly clock: Clock) {
    this.startMs = clock.nowMs();
  }

  readonly open = ({ bodySizeLimit }: ScrapeConfig): ScrapeFetcher => ({
    scrape: async ({ url }) => {
      this.scrapes.push([this.clock.nowMs() - this.startMs, url]);
      if (this.delayMs > 0) await new Promise<void>((resolve) => this.clock.setTimer(this.delayMs, resolve));
      return this.toScrapeResponse(url, bodySizeLimit);
    },
    close: async () => undefined,
  });

  private toScrapeResponse(url: string, limit: number): ScrapeResponse {
    const page = this.pages.get(url) ?? new Error('connection refused');
    if (page instanceof Error) return { ok: false, error: scrapeError(page.message) };
    const bytes = Buffer.from(page);
    if (limit > 0 && bytes.length >= limit) return { ok: false, error: scrapeError('too long', 'body size') };
    return { ok: true, bytes, format: 'text' };
  }
}
