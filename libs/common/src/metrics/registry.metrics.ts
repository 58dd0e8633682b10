import { collectDefaultMetrics, Counter, Gauge, Histogram, Registry, Summary } from 'prom-client';
import { counter, gauge, type MetricDefinition } from './metric-definition';

/** How often the event loop lag is sampled. Frequent sampling would dominate the CPU usage of an idle notifier. */
const LAG_INTERVAL_MS = 1_000;
/** Until it has a sample, prom-client reports a huge minimum lag. Values above this limit are ignored. */
const MAX_LAG_SECONDS = 1e6;

/** The metrics of an application, including those of the process (`process_*`, `nodejs_*`). */
export class MetricsRegistry extends Registry {
  private readonly readers: (() => void | Promise<void>)[] = [];
  private readonly others: { metrics(): Promise<string> }[] = [];
  private readonly scrapes: ReturnType<typeof registerMetrics<typeof scrapeMetrics>> | null = null;

  constructor(includeProcessMetrics = true) {
    super();
    if (!includeProcessMetrics) return;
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

  /** Renders all metrics. If a `beforeScrape` callback fails, its gauges keep their values and the scrape succeeds. */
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

/**
 * Makes an event loop lag gauge report the delay itself: prom-client sets it to the whole time between two samples. If
 * there was no sample between two scrapes, the gauge keeps its value.
 */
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

/** Registers the defined metrics and returns them under the same keys. Metrics without labels start at 0. */
export function registerMetrics<const Definitions extends Readonly<Record<string, MetricDefinition>>>(
  registry: Registry,
  definitions: Definitions,
): { readonly [Key in keyof Definitions]: MetricOf<Definitions[Key]> } {
  const metrics = Object.entries(definitions).map(([key, definition]) => [key, register(registry, definition)]);
  return Object.fromEntries(metrics) as { readonly [Key in keyof Definitions]: MetricOf<Definitions[Key]> };
}

/** The sliding window of summaries. It has few age buckets because every observation is added to each of them. */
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

/** The metrics that Go's `promhttp` handler exposes about scrapes of `/metrics`. */
export const scrapeMetrics = {
  requests: counter('promhttp_metric_handler_requests_total', 'Scrapes by HTTP status code.', ['code']),
  inFlight: gauge('promhttp_metric_handler_requests_in_flight', 'Scrapes in progress, including this one.'),
} as const;

/** The metric of `UnhandledErrors`. */
export const errorMetrics = {
  unhandled: counter('tocsin_unhandled_errors_total', 'Unhandled errors in background work. Above 0, restart Tocsin.'),
} as const;

/** The metric of a cluster member that reports a fault. `component` is `notifier` or `evaluator`. */
export const faultMetrics = {
  failing: gauge(
    'tocsin_instance_failing',
    'Whether this notifier or evaluator fails at work that another instance is doing instead.',
    ['component'],
  ),
} as const;

/** Merges several texts in the exposition format, keeping one `HELP` and `TYPE` line per metric family. */
export function joinMetrics(texts: readonly string[]): string {
  const families = new Map<string, string>();
  for (const family of texts.flatMap((text) => text.split(/^(?=# HELP )/m))) {
    const name = /^# HELP (\S+)/.exec(family)?.[1] ?? '';
    const before = families.get(name);
    families.set(name, before === undefined ? family : `${before.trimEnd()}\n${family.replace(/^#.*\n/gm, '')}`);
  }
  return [...families.values()].join('');
}
