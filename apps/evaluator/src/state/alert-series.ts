import type { Labels } from '@tocsin/labels/label-set';
import type { SeriesSample } from '../recording/series-writer';
import { isActive, type RuleAlerts } from './alert-state';

/** Labels of the series of an alert. Source: Prometheus' alerting rule. */
interface SeriesLabels {
  readonly pending: Labels;
  readonly firing: Labels;
  /** The value is the start of the alert in seconds, so that `for` can be restored from it. */
  readonly forState: Labels;
}

/** By the labels of the alert, which are the same object as long as it exists. */
const known = new WeakMap<Labels, SeriesLabels>();

function seriesLabels(labels: Labels): SeriesLabels {
  let series = known.get(labels);
  if (series === undefined) {
    const ofPhase = (alertstate: string): Labels => ({ ...labels, __name__: 'ALERTS', alertstate });
    const forState = { ...labels, __name__: 'ALERTS_FOR_STATE' };
    known.set(labels, (series = { pending: ofPhase('pending'), firing: ofPhase('firing'), forState }));
  }
  return series;
}

/** The samples of `ALERTS` and `ALERTS_FOR_STATE` after an evaluation, with stale markers for series that ended. */
export function alertSeries(prev: RuleAlerts, next: RuleAlerts, atMs: number): SeriesSample[] {
  const samples: SeriesSample[] = [];
  for (const { labels, state } of next.values()) {
    if (state.phase === 'resolved') continue;
    const series = seriesLabels(labels);
    samples.push({ labels: series[state.phase], value: 1, atMs });
    samples.push({ labels: series.forState, value: Math.floor(state.activeAtMs / 1000), atMs });
  }
  for (const [key, { labels, state }] of prev) {
    if (state.phase === 'resolved') continue;
    const now = next.get(key);
    if (now?.state.phase === state.phase) continue;
    const series = seriesLabels(labels);
    samples.push({ labels: series[state.phase], value: 'stale', atMs });
    if (now === undefined || !isActive(now)) samples.push({ labels: series.forState, value: 'stale', atMs });
  }
  return samples;
}
