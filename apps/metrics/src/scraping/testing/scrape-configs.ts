import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { prometheusConfig } from '@tocsin/prometheus-config/prometheus-config.schema';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';

/** The entries of `scrape_configs` in the text of a `prometheus.yml`. */
export function parseScrapeConfigs(text: string): readonly ScrapeConfig[] {
  const parsed = parseYaml(text);
  const decoded = parsed.ok ? decodeDocument(parsed.document, prometheusConfig({}, 'scrapes')) : parsed;
  if (!decoded.ok) throw new Error(decoded.findings.map(({ message }) => message).join('\n'));
  return decoded.value.scraping?.configs ?? [];
}

/** An entry with these settings, in YAML's flow style. */
export function scrapeConfig(settings = ''): ScrapeConfig {
  const [config] = parseScrapeConfigs(`scrape_configs: [{job_name: node, ${settings}}]`);
  if (config === undefined) throw new Error('there is no entry');
  return config;
}
