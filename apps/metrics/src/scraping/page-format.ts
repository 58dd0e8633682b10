import { quote } from '@tocsin/go/text/quote';
import { type ScrapeConfig, SCRAPE_PROTOCOLS, type ScrapeProtocol } from '@tocsin/prometheus-config/scrape-config';
import type { PageFormat } from '../formats/sample-reader';

export type KnownFormat = { readonly ok: true; readonly format: PageFormat } | { readonly ok: false; reason: string };

/** The format of an answer. Source: Prometheus `textparse.New`. */
export function formatOf(contentType: string, fallback: ScrapeProtocol | null): KnownFormat {
  const format = formatIn(contentType) ?? FORMATS.get(mediaTypeOf(fallback ? SCRAPE_PROTOCOLS[fallback] : ''));
  if (format !== undefined) return { ok: true, format };
  const what = contentType === '' ? 'answer without Content-Type' : `unsupported Content-Type ${quote(contentType)}`;
  const advice = 'check metrics_path, or set fallback_scrape_protocol if the answer is metrics';
  return { ok: false, reason: `${what}: ${advice}` };
}

function formatIn(contentType: string): PageFormat | undefined {
  const format = FORMATS.get(mediaTypeOf(contentType));
  // Version 2.0 writes a histogram as one sample, which the reader of 1.0 does not know.
  return format === 'openmetrics' && /;\s*version="?2\./i.test(contentType) ? undefined : format;
}

const FORMATS: ReadonlyMap<string, PageFormat> = new Map([
  ['text/plain', 'text'],
  ['application/openmetrics-text', 'openmetrics'],
]);

function mediaTypeOf(contentType: string): string {
  return contentType
    .replace(/;[^]*$/, '')
    .trim()
    .toLowerCase();
}

/** The `Accept` header: the formats by preference, then anything. Source: Prometheus `scrape.acceptHeader`. */
export function acceptHeader({ protocols, escaping }: Pick<ScrapeConfig, 'protocols' | 'escaping'>): string {
  // Prometheus starts there, because it also knows protobuf and OpenMetrics 2.0.
  const highest = 7;
  const types = protocols.map((protocol, at) => {
    const parameter = protocol.endsWith('1.0.0') ? `;escaping=${escaping}` : '';
    return `${SCRAPE_PROTOCOLS[protocol]}${parameter};q=0.${highest - at}`;
  });
  return [...types, `*/*;q=0.${highest - protocols.length}`].join(',');
}
