// cspell:ignore bcdfghjklmnp kubepodcrashlooping nodefilesystemalmostoutofspace targetdown
import { labelHash } from '@tocsin/labels/label-hash';
import type { Labels } from '@tocsin/labels/label-set';
import type { Notification } from '../../../notifications/integration';
import {
  isNotifiedAsFiring,
  type NotifiedAlert,
  type SuppressionNote,
} from '../../../notifications/notification-record';
import { commonPairs, NotificationFacts } from '../notification-facts';
import { aNotifiedAlert } from '../../../notifications/integration.contract';

export const NOW_MS = Date.UTC(2026, 11, 20, 8, 30);
const MINUTE_MS = 60_000;

interface Options {
  /** Minutes that the alert has been firing. */
  readonly minutes?: number;
  readonly isResolved?: boolean;
}

/** An alert as kube-prometheus sends it. */
function alert(labels: Labels, annotations: Labels, { minutes = 15, isResolved = false }: Options = {}): NotifiedAlert {
  const all = { prometheus: 'monitoring/k8s', ...labels };
  return aNotifiedAlert({
    fingerprint: labelHash(all),
    labels: all,
    annotations,
    startsAtMs: NOW_MS - minutes * MINUTE_MS,
    endsAtMs: isResolved ? NOW_MS : 0,
    generatorURL: `https://prometheus.example.org/graph?g0.expr=${encodeURIComponent(`ALERTS{alertname="${labels['alertname']}"} > 0`)}&g0.tab=1`,
  });
}

const runbook = (name: string): Labels => ({ runbook_url: `https://runbooks.example.org/kubernetes/${name}` });

function crashLooping(at: number, options: Options = {}): NotifiedAlert {
  const pod = `checkout-7d9f8b6c5d-${'bcdfghjklmnp'[at]}x${at}qz`;
  return alert(
    {
      alertname: 'KubePodCrashLooping',
      namespace: 'shop',
      pod,
      container: 'checkout',
      job: 'kube-state-metrics',
      instance: '10.42.0.17:8080',
      reason: 'CrashLoopBackOff',
      severity: 'warning',
    },
    {
      summary: 'A container keeps crashing.',
      description: `Pod shop/${pod} (checkout) exits after each restart ("CrashLoopBackOff") in prod-eu.`,
      ...runbook('kubepodcrashlooping'),
    },
    options,
  );
}

const diskFull = alert(
  {
    alertname: 'NodeFilesystemAlmostOutOfSpace',
    instance: 'worker-3',
    device: '/dev/nvme0n1p1',
    mountpoint: '/var/lib/containerd',
    fstype: 'ext4',
    job: 'node-exporter',
    namespace: 'monitoring',
    pod: 'node-exporter-x7k2p',
    container: 'node-exporter',
    severity: 'critical',
  },
  {
    summary: 'A disk is more than 97% full.',
    description: 'Writes to /var/lib/containerd (/dev/nvme0n1p1) on worker-3 will soon fail: it is down to 2.41% free.',
    ...runbook('nodefilesystemalmostoutofspace'),
  },
  { minutes: 42 },
);

const targetDown = alert(
  { alertname: 'TargetDown', job: 'grafana', namespace: 'monitoring', service: 'grafana', severity: 'warning' },
  {
    summary: 'Scrapes are failing.',
    description: 'No instance of monitoring/grafana responds to scrapes.',
    ...runbook('targetdown'),
  },
  { minutes: 11 },
);

const longDescription = alert(
  { alertname: 'HostOutOfMemory', instance: 'db-1:9100', job: 'node', severity: 'warning' },
  {
    summary: 'Memory is running low on db-1:9100',
    description:
      'The kernel may soon kill processes (< 10% left)\n  Free: 7.31\n  Series: map[instance:db-1:9100 job:node node_name:db-1]',
  },
);

const bare = alert({ alertname: 'Backlog', queue: 'invoices' }, {}, { minutes: 135 });

const many = Array.from({ length: 12 }, (_, at) => crashLooping(at, { minutes: 15 + at }));

const withoutData = (of: NotifiedAlert, why: string): NotifiedAlert => ({
  ...of,
  annotations: { ...of.annotations, tocsin_no_data: why },
});

const missingData = [
  withoutData(diskFull, 'target worker-3:9100 is down (connection refused)'),
  withoutData(
    crashLooping(0, { isResolved: true, minutes: 73 }),
    'no data for one hour: nobody knows whether this goes on',
  ),
  { ...longDescription, endsAtMs: NOW_MS, resolution: { text: 'the value is now 31, threshold 10' } },
];

type Case = readonly [alerts: readonly NotifiedAlert[], groupBy: readonly string[]];

const SILENCED: SuppressionNote = {
  kind: 'silenced',
  by: 'jane',
  comment: 'new version of the shop',
  untilMs: NOW_MS + 60 * MINUTE_MS,
};

/** Notifications of a typical Kubernetes cluster. */
const CASES = {
  'twelve pods': [many, ['namespace']],
  'a disk': [[diskFull], ['alertname']],
  'no group_by': [[targetDown, diskFull], []],
  'some resolved': [[crashLooping(0), crashLooping(1, { isResolved: true }), targetDown, diskFull], ['cluster']],
  'all resolved': [[crashLooping(0, { isResolved: true, minutes: 73 })], ['alertname', 'namespace']],
  silenced: [[crashLooping(0, { isResolved: true, minutes: 73 })], ['alertname', 'namespace']],
  'a long description': [[longDescription], []],
  'no annotations': [[bare], []],
  'missing data': [missingData, []],
} satisfies Record<string, Case>;

export type KubernetesCase = keyof typeof CASES;
export const KUBERNETES_CASES = Object.keys(CASES) as KubernetesCase[];

export function kubernetesFacts(name: KubernetesCase): NotificationFacts {
  const [alerts, groupBy]: Case = CASES[name];
  const common = commonPairs(alerts.map(({ labels }) => labels));
  const groupLabels = Object.fromEntries(groupBy.flatMap((label) => (common[label] ? [[label, common[label]]] : [])));
  const isResolved = !alerts.some(isNotifiedAsFiring);
  const notification: Notification = {
    reason: isResolved ? 'all alerts resolved' : 'first notification',
    sequence: 1,
    groupKey: '{}:{}',
    groupLabels,
    routeLabels: {},
    alerts,
    receiverData: {},
    previous: null,
    ...(name === 'silenced' && { suppression: SILENCED }),
  };
  return new NotificationFacts(notification, 'on-call', 'https://alerts.example.org');
}
