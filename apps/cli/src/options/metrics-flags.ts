import { duration, type FlagSection, integer, optIn, texts } from '../command-line/flag';

/** Also for checks of rules. */
export const RETENTION_FLAG = duration('metrics.retention', '24h', 'How long samples are kept.');

/** Also for checks of `prometheus.yml`. */
export const LOOKBACK_FLAG = duration(
  'query.lookback-delta',
  '5m',
  'Maximum age of the latest sample of a series in a query (as in Prometheus).',
);

/** On in the quick start. */
export const SCRAPE_SELF_FLAG = optIn(
  'metrics.scrape-self',
  "Also scrape this process, as the job tocsin. An entry of this name in the configuration's scrape_configs replaces it.",
);

/** The built-in metrics source. Source of the flags `query.…`: Prometheus. */
export const METRICS_FLAGS: FlagSection = {
  title: 'Metrics source',
  flags: [
    {
      name: 'metrics.source',
      kind: 'text',
      default: 'auto',
      choices: ['auto', 'always', 'never'],
      help: 'Store metrics that are scraped, pushed or written to the evaluator: always, never, or (auto) unless --datasource.url is set. Without --datasource.url, rules are evaluated on them.',
    },
    RETENTION_FLAG,
    integer(
      'metrics.max-series',
      1_000_000,
      'Maximum number of series. New ones beyond it are refused; known ones still get samples.',
    ),
    integer(
      'metrics.max-memory-bytes',
      2_147_483_648,
      'Maximum memory for series and samples. If it is full, the oldest samples are removed. New series are refused only if the known ones alone need nearly all of it.',
    ),
    duration(
      'metrics.out-of-order-window',
      '0s',
      'How late samples may come, compared with the newest sample of all series. 0s: those of a series must come in order.',
    ),
    texts(
      'metrics.listen-address',
      'HOST:PORT',
      'Another address that accepts pushes and remote write only, such as :9091.',
    ),
    SCRAPE_SELF_FLAG,
    optIn('metrics.enable-admin-api', 'Allow clients to remove all pushed metrics: PUT /api/v1/admin/wipe.'),
    duration('query.timeout', '2m', 'Maximum time of a query (as in Prometheus).'),
    integer(
      'query.max-concurrency',
      20,
      'Maximum number of concurrent queries, without those of rules (as in Prometheus).',
    ),
    integer(
      'query.max-samples',
      50_000_000,
      'Maximum number of samples that a query can hold in memory (as in Prometheus).',
    ),
    LOOKBACK_FLAG,
  ],
};
