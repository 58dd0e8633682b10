// Series with the labels that kube-prometheus-stack gives them. Most of those name the exporter, not what it reports on.
import { crc32 } from 'node:zlib';
import { formatLabelSet } from '@tocsin/labels/label-set';

/** Returns a series of the node exporter that runs on `node`. */
export function toNodeSeries(metric: string, node: string, labels: Record<string, string> = {}): string {
  const hash = crc32(node);
  const scraped = {
    job: 'node-exporter',
    instance: `10.0.${(hash >>> 8) % 256}.${hash % 256}:9100`,
    namespace: 'monitoring',
    pod: `kps-prometheus-node-exporter-${hash.toString(36).slice(-5)}`,
    service: 'kps-prometheus-node-exporter',
    container: 'node-exporter',
    endpoint: 'http-metrics',
  };
  return metric + formatLabelSet({ ...scraped, node, ...labels });
}

/** Returns a series of kube-state-metrics about an object in the namespace `shop`, such as `{ deployment: 'api' }`. */
export function toObjectSeries(metric: string, object: Record<string, string>): string {
  const scraped = {
    job: 'kube-state-metrics',
    instance: '10.244.1.7:8080',
    pod: 'kps-kube-state-metrics-6d9c7b5f4-x2x8q',
    service: 'kps-kube-state-metrics',
    container: 'kube-state-metrics',
    endpoint: 'http',
  };
  return metric + formatLabelSet({ ...scraped, namespace: 'shop', ...object });
}
