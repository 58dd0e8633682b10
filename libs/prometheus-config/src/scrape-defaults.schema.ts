import {
  bool,
  custom,
  type Decoded,
  type Decoder,
  duration,
  list,
  nullAs,
  optional,
  string,
  uint,
  withDefault,
} from '@tocsin/config/decode';
import type { LabelNameMode } from '@tocsin/labels/label-set';
import { unsupported } from './decoders';
import { SCRAPE_PROTOCOLS, type ScrapeDefaults, type ScrapeLimits, type ScrapeProtocol } from './scrape-config';

const PREFIXES = ['', 'K', 'M', 'G', 'T', 'P', 'E'];

/**
 * A number of bytes with a unit, such as `10MB`. `MB` and `MiB` are both 1024² bytes. Source: Prometheus, which uses
 * `units.Base2Bytes`.
 */
const byteSize: Decoder<number> = custom(string, (text, report) => {
  if (text === '' || text === '0') return 0;
  const terms = [...text.matchAll(/([0-9]+(?:\.[0-9]*)?|\.[0-9]+)([^0-9.]*)/g)];
  if (terms.map(([term]) => term).join('') !== text) return report(`units: invalid ${text}`);
  let bytes = 0;
  for (const [, count = '', unit = ''] of terms) {
    if (unit === '') return report(`units: missing unit in ${text}`);
    const power = PREFIXES.findIndex((prefix) => unit === `${prefix}B` || (prefix !== '' && unit === `${prefix}iB`));
    if (power < 0) return report(`units: unknown unit ${unit} in ${text}`);
    bytes += Number(count) * 1024 ** power;
  }
  return Math.trunc(bytes);
});

/** Source: `metric_name_validation_scheme`. */
export const nameMode = custom(string, (scheme, report) => {
  if (scheme === '' || scheme === 'utf8') return 'utf8' as const;
  if (scheme === 'legacy') return 'classic' as const;
  return report(
    `unknown global name validation method specified, must be either '', 'legacy' or 'utf8', got ${scheme}`,
  );
});

const number = withDefault(uint, 0);

/** Limits that `global` and the entries of `scrape_configs` have. */
export const limitFields = {
  body_size_limit: withDefault(byteSize, 0),
  sample_limit: number,
  target_limit: number,
  label_limit: number,
  label_name_length_limit: number,
  label_value_length_limit: number,
  keep_dropped_targets: number,
};

type RawLimits = { readonly [Name in keyof typeof limitFields]: number | undefined };

/** Converts the decoded limits, taking those that are 0 from `defaults`. */
export function toScrapeLimits(raw: RawLimits, defaults?: ScrapeLimits): ScrapeLimits {
  return {
    bodySizeLimit: raw.body_size_limit || (defaults?.bodySizeLimit ?? 0),
    sampleLimit: raw.sample_limit || (defaults?.sampleLimit ?? 0),
    targetLimit: raw.target_limit || (defaults?.targetLimit ?? 0),
    labelLimit: raw.label_limit || (defaults?.labelLimit ?? 0),
    labelNameLengthLimit: raw.label_name_length_limit || (defaults?.labelNameLengthLimit ?? 0),
    labelValueLengthLimit: raw.label_value_length_limit || (defaults?.labelValueLengthLimit ?? 0),
    keepDroppedTargets: raw.keep_dropped_targets || (defaults?.keepDroppedTargets ?? 0),
  };
}

const ALL_PROTOCOLS = Object.keys(SCRAPE_PROTOCOLS) as ScrapeProtocol[];

/**
 * Returns the default `scrape_protocols`. Protobuf is slower to parse, so it is included only for native histograms.
 */
export function defaultProtocols(wantsNativeHistograms: boolean): readonly ScrapeProtocol[] {
  return ALL_PROTOCOLS.filter((protocol) => wantsNativeHistograms || protocol !== 'PrometheusProto');
}

/** The valid protocol names. Tocsin never requests OpenMetrics 2.0, whose targets also serve the other formats. */
const KNOWN_PROTOCOLS: readonly string[] = [...ALL_PROTOCOLS, 'OpenMetricsText2.0.0'].sort();

export const scrapeProtocol = custom(string, (name, report) => {
  const known = KNOWN_PROTOCOLS.find((protocol) => protocol === name);
  return known ?? report(`unknown scrape protocol ${name}, supported: [${KNOWN_PROTOCOLS.join(' ')}]`);
});

/** Returns whether Tocsin can request and parse this exposition format. */
export function isUsedProtocol(name: string): name is ScrapeProtocol {
  return name in SCRAPE_PROTOCOLS;
}

/** Decodes `scrape_protocols`, leaving out those that Tocsin never requests. Null selects the default. */
export const scrapeProtocols: Decoder<readonly ScrapeProtocol[] | null> = withDefault(
  nullAs(
    null,
    custom(list(scrapeProtocol), (names, report) => {
      if (names.length === 0) return report('scrape_protocols cannot be empty');
      if (new Set(names).size < names.length) {
        return report(`duplicated protocol in scrape_protocols, got [${names.join(' ')}]`);
      }
      const used = names.filter(isUsedProtocol);
      return used.length > 0 ? used : null;
    }),
  ),
  null,
);

/** Settings that `global` and the entries of `scrape_configs` have. */
export const histogramFields = {
  scrape_native_histograms: optional(bool),
  // Classic histograms are always scraped.
  always_scrape_classic_histograms: withDefault(bool, false),
  convert_classic_histograms_to_nhcb: unsupported(
    'convert_classic_histograms_to_nhcb',
    'and histograms stay classic',
    bool,
  ),
};

/** Decodes `metric_name_escaping_scheme`. If it is empty, the name validation scheme decides. */
export const escapingScheme = withDefault(
  custom(string, (name, report) => {
    if (['', 'allow-utf-8', 'underscores', 'dots', 'values'].includes(name)) return name;
    return report(
      `unknown name escaping method specified, must be one of 'allow-utf-8', 'underscores', 'dots', or 'values', ` +
        `got "${name}"`,
    );
  }),
  '',
);

export const scrapeFailureLogFile = unsupported('scrape_failure_log_file');

/** Settings of `global` for scraping. */
export const scrapeDefaultFields = {
  scrape_interval: withDefault(duration, 0),
  scrape_timeout: withDefault(duration, 0),
  scrape_protocols: scrapeProtocols,
  ...limitFields,
  metric_name_escaping_scheme: escapingScheme,
  ...histogramFields,
  extra_scrape_metrics: withDefault(bool, false),
  scrape_failure_log_file: scrapeFailureLogFile,
};

type DefaultFields = typeof scrapeDefaultFields;

/** The decoded scrape settings of `global`. An invalid setting is undefined. */
type RawDefaults = {
  readonly [Name in keyof DefaultFields]?: Decoded<DefaultFields[Name]>;
};

/**
 * Returns the scrape defaults from `global`, filling in Prometheus's own. Source: Prometheus's `config.GlobalConfig`.
 */
export function toScrapeDefaults(raw: RawDefaults, nameMode: LabelNameMode): ScrapeDefaults {
  const intervalMs = raw.scrape_interval || 60_000;
  return {
    ...toScrapeLimits(raw as RawLimits),
    intervalMs,
    timeoutMs: raw.scrape_timeout || Math.min(10_000, intervalMs),
    protocols: raw.scrape_protocols ?? null,
    wantsNativeHistograms: raw.scrape_native_histograms ?? false,
    nameMode,
    escaping: raw.metric_name_escaping_scheme || (nameMode === 'classic' ? 'underscores' : 'allow-utf-8'),
    extraMetrics: raw.extra_scrape_metrics ?? false,
  };
}

/** Returns the same fields for a process that doesn't scrape: they accept any value and decode to their defaults. */
export function ignoring<Fields extends Readonly<Record<string, Decoder<unknown>>>>(fields: Fields): Fields {
  const ignored = Object.entries(fields).map(([name, { absent }]) => {
    if (absent === undefined) throw new Error(`${name} has no default`);
    return [name, { decode: absent, absent }];
  });
  return Object.fromEntries(ignored) as Fields;
}
