import type { Episode } from '@tocsin/evaluator/replay/episodes';
import { sentLabels } from '@tocsin/evaluator/sending/alerts-to-send';
import type { Alert } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Labels } from '@tocsin/labels/label-set';
import type { Scenario } from '@tocsin/notifier/explain/simulation/simulation';
import type { PrometheusConfig } from '@tocsin/prometheus-config/prometheus-config';

/** Added to `endsAt` of firing alerts, so that they only resolve when the replay says so. */
const FAR_MS = 366 * 24 * 3_600_000;

/** The alerts as the evaluator would have sent them. */
export function scenarioOf(
  episodes: readonly Episode[],
  { externalLabels, alertRelabelConfigs }: Pick<PrometheusConfig, 'externalLabels' | 'alertRelabelConfigs'>,
  startMs: number,
  endMs: number,
): Scenario {
  const alerts = episodes.flatMap((episode) => {
    const labels = sentLabels(episode.labels, externalLabels, alertRelabelConfigs);
    if (labels === null) return [];
    const { firedAtMs, resolvedAtMs } = episode;
    const fired = { atMs: firedAtMs, alert: alertOf(episode, labels, firedAtMs, endMs + FAR_MS) };
    if (resolvedAtMs === null) return [fired];
    return [fired, { atMs: resolvedAtMs, alert: alertOf(episode, labels, resolvedAtMs, resolvedAtMs) }];
  });
  return { startMs, endMs, alerts: alerts.sort((a, b) => a.atMs - b.atMs), silences: [], acknowledgements: [] };
}

function alertOf(episode: Episode, labels: Labels, updatedAtMs: number, endsAtMs: number): Alert {
  return {
    fingerprint: fingerprint(labels),
    labels,
    annotations: episode.annotations,
    startsAtMs: episode.firedAtMs,
    endsAtMs,
    updatedAtMs,
    generatorURL: '',
    timeout: false,
    startsAtOffsetMin: 0,
    endsAtOffsetMin: 0,
  };
}
