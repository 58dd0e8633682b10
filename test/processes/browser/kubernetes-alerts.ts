import type { Labels } from '@tocsin/labels/label-set';

const NAMESPACES = ['web', 'payments', 'search', 'data', 'monitoring', 'openshift-user-workload-monitoring'];
const APPS = ['api', 'cache', 'worker', 'checkout', 'gateway'];
const STATE = {
  job: 'kube-state-metrics',
  instance: '10.42.0.17:8080',
  endpoint: 'http',
  service: 'kps-kube-state-metrics',
  namespace: 'monitoring',
  pod: 'kps-kube-state-metrics-6d9f7c5b8-x2x7q',
  container: 'kube-state-metrics',
};

/** Some 300 alerts as kube-prometheus-stack sends them, among them the longest names and one without a summary. */
export function kubernetesAlerts(nowMs: number) {
  let count = 0;
  const alert = (alertname: string, severity: string, summary: string, labels: Labels) => ({
    labels: { alertname, severity, cluster: 'eu1', prometheus: 'monitoring/k8s', ...labels },
    annotations: summary === '' ? {} : { summary, runbook_url: `https://runbooks.example.org/${alertname}` },
    startsAt: new Date(nowMs - (5 + ((count++ * 37) % 190)) * 60_000).toISOString(),
    endsAt: new Date(nowMs + 3 * 3_600_000).toISOString(),
  });
  const ofNamespace = (namespace: string, at: number) =>
    APPS.slice(0, 5 - (at % 2)).flatMap((app, number) => {
      const name = `${namespace}-${app}`;
      const pods = ['m4k2x', '8rj4w', 'hq7zn', 'x2x4p', 'b9t5d'].slice(0, 5 - number).map((end) => ({
        namespace,
        pod: `${name}-7c9d8f6b4-${end}`,
        container: app,
        uid: `${at}${number}-${end}`,
      }));
      const mismatch = 'A deployment is short of replicas.';
      return [
        alert('KubeDeploymentReplicasMismatch', 'warning', mismatch, { ...STATE, namespace, deployment: name }),
        alert('KubeHpaMaxedOut', 'warning', 'An autoscaler cannot add more pods.', {
          ...STATE,
          namespace,
          horizontalpodautoscaler: name,
        }),
        ...pods.flatMap((pod) => [
          alert('KubePodCrashLooping', 'warning', 'A container keeps crashing.', {
            ...STATE,
            ...pod,
            reason: 'CrashLoopBackOff',
          }),
          alert('KubePodNotReady', 'warning', 'A pod cannot take traffic.', {
            ...STATE,
            ...pod,
          }),
          alert('CPUThrottlingHigh', 'info', 'A container keeps hitting its CPU limit.', pod),
        ]),
      ];
    });
  const exporter = {
    job: 'node-exporter',
    namespace: 'monitoring',
    pod: 'kps-prometheus-node-exporter-x7k2p',
    service: 'kps-prometheus-node-exporter',
    container: 'node-exporter',
    endpoint: 'http-metrics',
    instance: 'worker-7',
  };
  const prometheus = { job: 'prometheus-k8s', namespace: 'monitoring', pod: 'prometheus-k8s-0' };
  return [
    alert('KubeAPIErrorBudgetBurn', 'critical', 'Too many Kubernetes API requests fail.', {
      long: '1h',
      short: '5m',
    }),
    alert('NodeFilesystemAlmostOutOfSpace', 'critical', 'A disk is more than 97% full.', {
      ...exporter,
      device: '/dev/sdb',
      mountpoint: '/var/lib/containerd',
    }),
    alert('PrometheusErrorSendingAlertsToAnyAlertmanager', 'critical', 'Prometheus encounters errors.', prometheus),
    alert('KubeNodeNotReady', 'warning', 'A node cannot run pods.', { ...STATE, node: 'worker-7' }),
    alert('TargetDown', 'warning', 'Scrapes are failing.', {
      job: 'node-exporter',
      namespace: 'monitoring',
    }),
    alert('QueueGrows', 'critical', '', {
      queue: 'orders',
      vhost: 'shop',
      job: 'rabbitmq',
      instance: 'rabbit-1:15692',
    }),
    alert('Watchdog', 'none', 'Always fires, to show that alerts are delivered.', {}),
    ...NAMESPACES.flatMap(ofNamespace),
  ];
}
