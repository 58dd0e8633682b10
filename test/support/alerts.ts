/** An alert as posted to `/api/v2/alerts`. */
export interface PostableAlert {
  labels: Record<string, string>;
  annotations: Record<string, string>;
  startsAt?: string;
  endsAt?: string;
  generatorURL?: string;
}

const SEVERITIES = ['critical', 'warning', 'info'];
const TEAMS = ['platform', 'payments', 'search', 'storage', 'frontend'];

/** Returns the n-th alert of a Kubernetes cluster, with 8 labels, 3 annotations, and about 800 bytes. */
export function realisticAlert(n: number, times: { startsAtMs: number; endsAtMs: number }): PostableAlert {
  const kind = n % 200;
  const cluster = `eu-central-${1 + (Math.floor(n / 200) % 5)}`;
  const pod = `checkout-api-7d9f8b6c5d-${n.toString(36).padStart(5, '0')}`;
  const address = `10.${(n >> 16) & 255}.${(n >> 8) & 255}.${n & 255}:9100`;
  return {
    labels: {
      alertname: `KubePodNotReadyForTooLong${kind}`,
      cluster,
      instance: address,
      job: 'kube-state-metrics',
      namespace: `payments-${TEAMS[n % TEAMS.length] ?? ''}`,
      pod,
      severity: SEVERITIES[n % SEVERITIES.length] ?? '',
      team: TEAMS[n % TEAMS.length] ?? '',
    },
    // Sorted, as Prometheus sends them.
    annotations: {
      description:
        `Pod ${pod} (${address}) keeps failing its readiness probe, so it gets no traffic. ` +
        'Deployments that depend on it may serve errors; look at its events and at the nodes it was scheduled on.',
      runbook_url: `https://runbooks.example.org/kubernetes/kube-pod-not-ready-for-too-long-${kind}`,
      summary: `Pod ${pod} in cluster ${cluster} keeps failing its readiness probe, so it gets no traffic`,
    },
    startsAt: new Date(times.startsAtMs).toISOString(),
    endsAt: new Date(times.endsAtMs).toISOString(),
    generatorURL:
      'https://prometheus.example.org/graph?g0.expr=kube_pod_status_ready%7Bcondition%3D%22true%22%7D+%3D%3D+0',
  };
}

/** Returns a small alert. By default, it fires for ten minutes from now. */
export function anAlert(
  labels: Record<string, string>,
  times: { startsAtMs?: number; endsAtMs?: number } = {},
): PostableAlert {
  const { startsAtMs = Date.now() } = times;
  const { endsAtMs = startsAtMs + 600_000 } = times;
  return {
    labels,
    annotations: {},
    startsAt: new Date(startsAtMs).toISOString(),
    endsAt: new Date(endsAtMs).toISOString(),
  };
}

/** How long ago an alert resolved when its sender reports it, ms: time for an evaluation, and for clock differences. */
const NOTICED_AFTER_MS = 100;

/**
 * The same alerts, resolved just now.
 *
 * `endsAt` is slightly in the past: if it were in the future of the notifier's clock, even by a millisecond, the alert would
 * keep its later end (as in Alertmanager), and here no sender repeats it.
 */
export function toResolved(
  alerts: readonly PostableAlert[],
  endsAtMs = Date.now() - NOTICED_AFTER_MS,
): PostableAlert[] {
  return alerts.map((alert) => ({ ...alert, endsAt: new Date(endsAtMs).toISOString() }));
}
