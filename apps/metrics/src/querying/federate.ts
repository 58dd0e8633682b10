import { type Sliced, sortInSlices } from '@tocsin/common/time/slices';
import { formatFloat } from '@tocsin/go/number/format-float';
import { compareBytes } from '@tocsin/go/text/strings';
import { type Labels, createLabels, sortedNames } from '@tocsin/labels/label-set';
import { DEFAULT_QUERY_OPTIONS } from '@tocsin/promql-engine/query-options';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { sortByLabels } from '@tocsin/promql-engine/vectors/series-labels';
import { formatFamilyHeader, formatLabel, formatSeries } from '../formats/metric-family';
import type { RequestParameters } from '../requests/requests';
import { readSelector } from './parameter-values';
import type { QueryContext } from './query-context';
import { TextWriter } from './result-json';

interface Sample {
  readonly labels: Labels;
  readonly timeMs: number;
  readonly value: number;
}

/** The number of series to process between yields. */
const SERIES = 500;

/**
 * Handles `/federate`, which returns the latest samples of matching series in the text format. `accept` is the
 * request's `Accept` header.
 */
export function federate(
  parameters: RequestParameters,
  accept: string | undefined,
  context: QueryContext,
): { readonly ok: true; readonly value: () => Sliced<readonly Uint8Array[]> } {
  const selectors = parameters.all('match[]').map((text) => readSelector(text));
  const { source, nowMs } = context;
  const escape = acceptsUtf8Names(accept) ? (labels: Labels) => labels : withClassicNames;
  const fromMs = nowMs - (context.options.lookbackMs ?? DEFAULT_QUERY_OPTIONS.lookbackMs);
  const find = function* (): Sliced<readonly Uint8Array[]> {
    const found = new Set(selectors.flatMap((matchers) => Array.from(source.select(matchers, fromMs, nowMs))));
    const samples: Sample[] = [];
    const columns = new SampleColumns();
    let count = 0;
    for (const series of found) {
      if (++count % SERIES === 0) yield;
      columns.clear();
      source.read(series, fromMs, nowMs, columns);
      const last = columns.length - 1;
      if (last < 0 || columns.isStale(last)) continue;
      const labels = escape(source.labels(series));
      if (labels['__name__']) samples.push({ labels, timeMs: columns.timesMs[last]!, value: columns.values[last]! });
    }
    yield;
    return yield* renderSamples(samples, escape({ instance: '', ...context.externalLabels }));
  };
  return { ok: true, value: find };
}

/**
 * Renders the samples, adding the `added` labels where a sample lacks them. These include an empty `instance`, because
 * the scraping server would otherwise set its own.
 */
function* renderSamples(samples: readonly Sample[], added: Labels): Sliced<readonly Uint8Array[]> {
  const text = new TextWriter();
  let lastName = '';
  for (const [at, { labels, timeMs, value }] of (yield* byName(samples)).entries()) {
    if (at % SERIES === 0) yield;
    const name = labels['__name__'] ?? '';
    if (name !== lastName) text.write(formatFamilyHeader({ name, type: 'UNTYPED', help: '' }));
    lastName = name;
    const pairs = [
      ...sortedNames(labels).flatMap((label) => (label === '__name__' ? [] : formatLabel(label, labels[label]!))),
      ...sortedNames(added).flatMap((label) => (label in labels ? [] : formatLabel(label, added[label]!))),
    ];
    text.write(`${formatSeries(name, pairs)} ${formatFloat(value)} ${timeMs}\n`);
  }
  return text.end();
}

/** Sorts samples by metric name. Sorting by labels isn't enough, because some label names sort before `__name__`. */
function* byName(samples: readonly Sample[]): Sliced<readonly Sample[]> {
  const sorted = yield* sortByLabels(samples);
  return yield* sortInSlices(sorted, (a, b) => compareBytes(a.labels['__name__'] ?? '', b.labels['__name__'] ?? ''));
}

/** Returns whether the scraper accepts quoted UTF-8 names, as Prometheus does since version 3. */
function acceptsUtf8Names(accept = ''): boolean {
  return /;\s*escaping=allow-utf-8\b/i.test(accept);
}

/**
 * Replaces the characters in names that would make older scrapers reject the whole response. Source: Prometheus's
 * `model.EscapeName`.
 */
function withClassicNames(labels: Labels): Labels {
  return createLabels(
    Object.entries(labels).map(([name, value]) =>
      name === '__name__' ? [name, value.replace(/^\d|[^\w:]/gu, '_')] : [name.replace(/^\d|\W/gu, '_'), value],
    ),
  );
}
