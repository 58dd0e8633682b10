import { OPENMETRICS_RULES, OpenMetricsReader } from './openmetrics-reader';
import type { PageReader } from './page-reader';
import type { ExpectedKeys, MetadataSink, PageFormat } from './sample-reader';
import { TEXT_RULES, TextReader } from './text-reader';

/** Reads a scraped page. `keys`: the series that are known of the target, which read from the same page. They only make it
 *  faster. */
export function readPage(
  bytes: Uint8Array,
  format: PageFormat,
  metadata?: MetadataSink,
  keys?: ExpectedKeys,
): PageReader {
  if (format === 'text') return new TextReader(bytes, TEXT_RULES, metadata, keys);
  return new OpenMetricsReader(bytes, OPENMETRICS_RULES, metadata, keys);
}
