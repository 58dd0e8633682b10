import { addCount, getOrAdd } from '@tocsin/common/collections';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { SAMPLE_REJECTION_MESSAGES, STORE_IS_FULL } from '../ingesting/rejected-samples';
import type { SeriesLabels, WriteRequest } from './write-request';

/** Why samples, histograms or whole series of a request were not stored. */
type RejectionReason = keyof typeof TEXTS;

const TEXTS = {
  invalid_labels: 'invalid labels',
  no_samples: 'series without samples',
  histogram: 'invalid native histogram',
  too_many_histograms: 'too many native histograms in one request, send smaller requests',
  too_many_samples: 'too many samples in one request, send smaller requests',
  series_limit: STORE_IS_FULL,
  ...SAMPLE_REJECTION_MESSAGES,
} as const;

export const REJECTION_REASONS = Object.keys(TEXTS) as readonly RejectionReason[];

/** The most series that a response names for each reason. */
const MAX_NAMED = 1_000;

/** The samples of a request that were rejected, counted by reason, with the series that they belong to. */
export class RequestRejections {
  readonly counts = new Map<RejectionReason, number>();
  private readonly series = new Map<RejectionReason, Set<string>>();
  /** For each reason, the request offset of the series that was added last. */
  private readonly places = new Map<RejectionReason, number>();

  constructor(private readonly readSeriesLabels: (request: WriteRequest) => SeriesLabels) {}

  /**
   * Records `count` rejected samples or histograms of the series at offset `place`. Each series is parsed only once.
   */
  add(
    rejection: RejectionReason,
    count: number,
    request: WriteRequest,
    place = request.seriesStart,
    why?: string,
  ): void {
    addCount(this.counts, rejection, count);
    if (this.places.get(rejection) === place) return;
    this.places.set(rejection, place);
    const named = getOrAdd(this.series, rejection, () => new Set());
    if (named.size >= MAX_NAMED) return;
    if (place !== request.seriesStart) request.goTo(place);
    const { labels, error } = this.readSeriesLabels(request);
    named.add((error ?? why) ? `${formatLabelSet(labels)} (${error ?? why})` : formatLabelSet(labels));
  }

  /** Formats all rejections on one line, because senders log only the first line of a response. */
  toString(): string {
    return [...this.series]
      .map(([rejection, series]) => `${TEXTS[rejection]}: ${formatSeriesList([...series])}`)
      .join('; ');
  }
}

function formatSeriesList(series: readonly string[]): string {
  return series.join(', ') + (series.length === MAX_NAMED ? ' and perhaps more' : '');
}
