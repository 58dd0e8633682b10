import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry, Summary } from 'prom-client';
import { counter, gauge, type MetricDefinition } from './metric-definition';

/** Interval of event loop measurements, ms. They would cause most of the CPU usage of an idle notifier if they were frequent. */
const LAG_INTERVAL_MS = 1_000;
/** Without measurements, the library reports a huge minimum. It is ignored. */
const MAX_LAG_SECONDS = 1e6;

/** The metrics of an application, including those of the process (`process_*`, `nodejs_*`). */
export class MetricsRegistry extends Registry {
  private readonly readers: (() => void | Promise<void>)[] = [];
  private readonly others: { metrics(): Promise<string> }[] = [];
  private readonly scrapes: ReturnType<typeof registerMetrics<typeof scrapeMetrics>> | null = null;

  /** `ofProcess`: whether to include the metrics of the process. */
  constructor(ofProcess = true) {
    super();
    if (!ofProcess) return;
    collectDefaultMetrics({ register: this, eventLoopMonitoringPrecision: LAG_INTERVAL_MS });
    for (const value of ['min', 'max', 'mean', 'p50', 'p90', 'p99']) {
      subtractInterval(this.getSingleMetric(`nodejs_eventloop_lag_${value}_seconds`) as Gauge);
    }
    this.scrapes = registerMetrics(this, scrapeMetrics);
    for (const code of ['200', '500', '503']) this.scrapes.requests.inc({ code }, 0);
  }

  /** Calls `read` before every scrape, to update gauges. */
  beforeScrape(read: () => void | Promise<void>): void {
    this.readers.push(read);
  }

  /** Adds the metrics of another thread, in the text format. */
  include(other: { metrics(): Promise<string> }): void {
    this.others.push(other);
  }

  /** If a reader fails, its gauges keep their values: the other metrics are still needed. */
  override async metrics(): Promise<string> {
    await Promise.allSettled(this.readers.map(async (read) => read()));
    this.scrapes?.inFlight.inc();
    let code = '500';
    try {
      const texts = await Promise.all([super.metrics(), ...this.others.map((other) => other.metrics())]);
      code = '200';
      return joinMetrics(texts);
    } finally {
      this.scrapes?.inFlight.dec();
      this.scrapes?.requests.inc({ code });
    }
  }
}

/** The library sets the time between two measurements instead of the delay. Between two quick scrapes there is no measurement, and the
 *  gauge keeps its value. */
function subtractInterval(gauge: Gauge): void {
  const set = gauge.set.bind(gauge);
  gauge.set = ((labels: object, seconds: number) => {
    const delay = seconds - LAG_INTERVAL_MS / 1_000;
    if (delay < MAX_LAG_SECONDS) set(labels, Math.max(0, delay));
  }) as Gauge['set'];
}

type MetricOf<Definition> = Definition extends { type: infer Type; labels: readonly (infer Label extends string)[] }
  ? Type extends 'counter'
    ? Counter<Label>
    : Type extends 'gauge'
      ? Gauge<Label>
      : Type extends 'summary'
        ? Summary<Label>
        : Histogram<Label>
  : never;

/** Registers metrics. Those without labels start at 0. */
export function registerMetrics<const Definitions extends Readonly<Record<string, MetricDefinition>>>(
  registry: Registry,
  definitions: Definitions,
): { readonly [Key in keyof Definitions]: MetricOf<Definitions[Key]> } {
  const metrics = Object.entries(definitions).map(([key, definition]) => [key, register(registry, definition)]);
  return Object.fromEntries(metrics) as { readonly [Key in keyof Definitions]: MetricOf<Definitions[Key]> };
}

/** Each value is added to all buckets, so more of them cost more with each value. */
const AGED = { maxAgeSeconds: 600, ageBuckets: 2, compressCount: 10_000 };

function register(registry: Registry, definition: MetricDefinition): Counter | Gauge | Histogram | Summary {
  const { name, help, labels, buckets, quantiles = [] } = definition;
  const options = { name, help, labelNames: [...labels], registers: [registry] };
  switch (definition.type) {
    case 'counter':
      return new Counter(options);
    case 'gauge':
      return new Gauge(options);
    case 'summary':
      return new Summary({ ...options, percentiles: [...quantiles], ...(quantiles.length > 0 && AGED) });
    case 'histogram':
      return new Histogram({ ...options, buckets: [...(buckets ?? [])] });
  }
}

/** The metrics of Go's handler for `/metrics`. */
export const scrapeMetrics = {
  requests: counter('promhttp_metric_handler_requests_total', 'Scrapes by the status they were answered with.', [
    'code',
  ]),
  inFlight: gauge('promhttp_metric_handler_requests_in_flight', 'Scrapes being answered, this one included.'),
} as const;

/** Joins texts with metrics. If several have a metric, its description appears once. */
export function joinMetrics(texts: readonly string[]): string {
  const families = new Map<string, string>();
  for (const family of texts.flatMap((text) => text.split(/^(?=# HELP )/m))) {
    const name = /^# HELP (\S+)/.exec(family)?.[1] ?? '';
    const before = families.get(name);
    families.set(name, before === undefined ? family : `${before.trimEnd()}\n${family.replace(/^#.*\n/gm, '')}`);
  }
  return [...families.values()].join('');
}
