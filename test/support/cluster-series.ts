import type { Labels } from '@tocsin/labels/label-set';
import type { MemorySeries } from '@tocsin/promql-engine/memory-series';
import type { Random } from './random';
import type { WrittenSeries } from './write-series';

const START_MS = 1_750_000_000_000;
const INTERVAL_MS = 15_000;
const SAMPLES = 240;
export const END_MS = START_MS + SAMPLES * INTERVAL_MS;

/** The next value of a series. */
type Next = (at: number) => number;

/** An hour of a small Kubernetes cluster, as node exporter, kubelet, kube-state-metrics and API server show it. No
 *  sample is at a whole second, so that none is at the start of a range: Prometheus 2 counts it, Prometheus 3 does not. */
export function clusterSeries(source: MemorySeries, random: Random): WrittenSeries[] {
  const all: WrittenSeries[] = [];
  const add = (name: string, labels: Labels, next: Next): void => {
    const samples = source.getOrCreateSamples({ __name__: name, cluster: 'lab', ...labels });
    const phaseMs = random.integer(1, 14) * 1000 + 500;
    for (let at = 0; at < SAMPLES; at++) samples.append(START_MS + at * INTERVAL_MS + phaseMs, next(at));
    all.push({ labels: { __name__: name, cluster: 'lab', ...labels }, samples });
  };
  /** Starts high, because Prometheus 2 extrapolates low counters in another way. */
  const counter = (most: number): Next => {
    let value = 1e6;
    return () => (value += random.integer(0, most));
  };
  const constant =
    (value: number): Next =>
    () =>
      value;

  for (const node of ['n1', 'n2', 'n3']) {
    const exporter = { job: 'node', instance: `${node}:9100` };
    for (const cpu of ['0', '1'])
      for (const mode of ['idle', 'iowait', 'steal', 'system', 'user'])
        add('node_cpu_seconds_total', { ...exporter, cpu, mode }, counter(mode === 'idle' ? 14 : 2));
    add('node_memory_total_bytes', exporter, constant(8e9));
    add('node_memory_free_bytes', exporter, () => random.integer(1e9, 3e9));
    add('node_memory_cached_bytes', exporter, constant(1e9));
    if (node !== 'n3') add('node_memory_available_bytes', exporter, () => random.integer(2e9, 5e9));
    for (const [mountpoint, use] of [
      ['/', 1e6],
      ['/data', 4e7],
    ] as const) {
      const disk = { ...exporter, mountpoint, fstype: 'ext4', device: `sd${mountpoint.length}` };
      add('node_filesystem_size_bytes', disk, constant(2e10));
      add('node_filesystem_avail_bytes', disk, (at) => 9.8e9 - at * use);
      add('node_filesystem_readonly', disk, constant(node === 'n2' ? 1 : 0));
    }
    for (const device of ['lo', 'eth0']) add('node_network_receive_bytes_total', { ...exporter, device }, counter(1e5));
    for (const number of [1, 2, 3]) {
      const pod = { namespace: number === 3 ? 'kube-system' : 'shop', pod: `${node}-${number}` };
      const state = { job: 'kube-state-metrics', ...pod };
      add('kube_pod_info', { ...state, node, uid: `${node}${number}` }, constant(1));
      add('kube_pod_owner', { ...state, owner_kind: number === 2 ? 'Job' : 'ReplicaSet' }, constant(1));
      for (const phase of ['Pending', 'Running'])
        add('kube_pod_status_phase', { ...state, phase }, constant(Number((phase === 'Pending') === (number === 1))));
      const container = { job: 'kubelet', ...pod, container: 'main', image: number === 2 ? '' : 'shop:1' };
      add('container_cpu_usage_seconds_total', container, counter(9));
      add('container_memory_working_set_bytes', container, () => random.integer(1e8, 5e8));
      for (const [type, value] of [
        ['requests', 2e8],
        ['limits', 6e8],
      ] as const)
        add(
          `kube_pod_container_resource_${type}`,
          { ...state, container: 'main', resource: 'memory' },
          constant(value),
        );
    }
  }
  for (const verb of ['GET', 'POST']) {
    const counts = ['0.1', '0.4', '1', '+Inf'].map((le) => ({
      le,
      value: 1e6,
      most: 10 * Number(le === '+Inf' ? 2 : le),
    }));
    for (const [at, count] of counts.entries())
      add('api_request_duration_seconds_bucket', { job: 'api', verb, le: count.le }, () => {
        // Each observation is counted in its bucket and in all higher ones.
        count.value += random.integer(10 * at, 10 * at + 9);
        return count.value;
      });
    for (const code of ['200', '404', '503'])
      add('api_request_total', { job: 'api', verb, code }, counter(code === '200' ? 90 : 3));
  }
  return all;
}
