import { formatFloat } from '@tocsin/go/number/format-float';
import { quote } from '@tocsin/go/text/quote';
import { formatRfc3339Nano } from '@tocsin/go/time/rfc3339';
import type { SourceRange } from '@tocsin/promql/ast';
import { lineAndColumn } from '@tocsin/promql/parse-error';
import type { Correction } from '../functions/histograms';
import type { Annotations } from '../query-result';

interface Annotation {
  readonly kind: 'warning' | 'info';
  readonly place: SourceRange;
}

/** A summary of all the times that one metric's histogram buckets had to be made monotonic. It becomes one message. */
interface Corrections extends Correction {
  readonly place: SourceRange;
  readonly count: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

const CORRECTED =
  'input to histogram_quantile needed to be fixed for monotonicity ' +
  '(see https://prometheus.io/docs/prometheus/latest/querying/functions/#histogram_quantile)';

/** The limit on warnings and infos per query; later ones are dropped. It exceeds a range query's number of steps. */
const MAX_ANNOTATIONS = 20_000;

/**
 * Collects warnings and infos. Each message is reported once, with the position at which it was last added. Source:
 * Prometheus `util/annotations`.
 */
export class AnnotationList {
  private readonly annotations = new Map<string, Annotation>();
  private readonly corrections = new Map<string, Corrections>();

  warn(message: string, place: SourceRange): void {
    this.add(message, { kind: 'warning', place });
  }

  info(message: string, place: SourceRange): void {
    this.add(message, { kind: 'info', place });
  }

  private add(message: string, annotation: Annotation): void {
    if (this.annotations.size < MAX_ANNOTATIONS) this.annotations.set(message, annotation);
  }

  /** Records that a histogram's bucket counts had to be made monotonic. `metric` is the text from `forMetric`. */
  addCorrection(correction: Correction, timeMs: number, metric: string, place: SourceRange): void {
    const known = this.corrections.get(metric);
    this.corrections.set(metric, {
      place: known?.place ?? place,
      count: (known?.count ?? 0) + 1,
      firstMs: Math.min(known?.firstMs ?? timeMs, timeMs),
      lastMs: Math.max(known?.lastMs ?? timeMs, timeMs),
      lowestBound: Math.min(known?.lowestBound ?? Infinity, correction.lowestBound),
      highestBound: Math.max(known?.highestBound ?? -Infinity, correction.highestBound),
      largestDifference: Math.max(known?.largestDifference ?? 0, correction.largestDifference),
    });
  }

  /** All annotations with their positions in the text of the query. */
  describe(text: string): Annotations {
    const describeAll = (wanted: Annotation['kind']): string[] =>
      [...this.annotations]
        .filter(([, { kind }]) => kind === wanted)
        .map(([message, { place }]) => `PromQL ${wanted}: ${message} (${lineAndColumn(text, place.start)})`);
    const corrections = [...this.corrections].map(([metric, correction]) => {
      const position = lineAndColumn(text, correction.place.start);
      return `PromQL info: ${CORRECTED}${metric}${describeCorrections(correction)} (${position})`;
    });
    return { warnings: describeAll('warning'), infos: [...describeAll('info'), ...corrections] };
  }
}

function describeCorrections(corrections: Corrections): string {
  const { lowestBound, highestBound, largestDifference, count, firstMs, lastMs } = corrections;
  const bounds = `from buckets ${formatFloat(lowestBound)} to ${formatFloat(highestBound)}`;
  const difference = `with a max diff of ${formatFloat(largestDifference, 'g', 2)}`;
  return `, ${bounds}, ${difference}, over ${count} samples from ${wholeSecond(firstMs)} to ${wholeSecond(lastMs)}`;
}

function wholeSecond(ms: number): string {
  return formatRfc3339Nano(Math.trunc(ms / 1000) * 1000);
}

/** Returns the message suffix ` for metric name "NAME"`, or `''` if the name is empty. */
export function forMetric(name: string): string {
  return name === '' ? '' : ` for metric name ${quote(name)}`;
}
