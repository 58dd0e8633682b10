/** The response to Prometheus's `GET /api/v1/targets`, without the envelope. */
export interface Targets {
  readonly activeTargets: readonly ActiveTarget[];
  /** At most `keep_dropped_targets` of each job. */
  readonly droppedTargets: readonly DroppedTarget[];
  /** Number of dropped targets by job. */
  readonly droppedTargetCounts: Readonly<Record<string, number>>;
}

/** A scrape target that relabeling has kept, in the format of Prometheus's `/api/v1/targets`. */
export interface ActiveTarget {
  /** The labels before relabeling, including scrape settings such as `__address__`. */
  readonly discoveredLabels: Readonly<Record<string, string>>;
  /** Labels that all series of the target have. */
  readonly labels: Readonly<Record<string, string>>;
  /** The `job_name`. */
  readonly scrapePool: string;
  readonly scrapeUrl: string;
  /** `scrapeUrl`, reachable from other machines. */
  readonly globalUrl: string;
  /** The error of the last scrape, or `''` if it succeeded. */
  readonly lastError: string;
  /** The time of the last scrape in RFC 3339, or a time in the year 1 if there has been none. */
  readonly lastScrape: string;
  /** How long the last scrape took, in seconds. */
  readonly lastScrapeDuration: number;
  /** `unknown`: not scraped yet. */
  readonly health: 'up' | 'down' | 'unknown';
  /** A duration such as `15s`. */
  readonly scrapeInterval: string;
  readonly scrapeTimeout: string;
}

/** A target that `relabel_configs` dropped. */
export interface DroppedTarget {
  readonly discoveredLabels: Readonly<Record<string, string>>;
  readonly scrapePool: string;
}

/** The response to Prometheus's `GET /api/v1/scrape_pools`, without the envelope. */
export interface ScrapePools {
  readonly scrapePools: readonly string[];
}

/** An entry of the response to Prometheus's `GET /api/v1/targets/metadata`. */
export interface TargetMetadata {
  readonly target: Readonly<Record<string, string>>;
  /** Absent if the request names a metric. */
  readonly metric?: string;
  readonly type: string;
  readonly help: string;
  readonly unit: string;
}
