import { describe, expect, it } from 'vitest';
import { getAlertTarget } from './alert-texts';

const STATE_METRICS = { job: 'kube-state-metrics', instance: '10.0.0.7:8080', container: 'kube-state-metrics' };
const NODE_EXPORTER = {
  job: 'node-exporter',
  namespace: 'monitoring',
  pod: 'node-exporter-x7',
  container: 'node-exporter',
};

describe('getAlertTarget', () => {
  it.each([
    ['shop/cart-0', { ...STATE_METRICS, namespace: 'shop', pod: 'cart-0', container: 'cart' }],
    ['shop/cart', { ...STATE_METRICS, namespace: 'shop', deployment: 'cart' }],
    ['worker-2', { ...STATE_METRICS, node: 'worker-2' }],
    ['worker-2 /var', { ...NODE_EXPORTER, instance: 'worker-2', device: '/dev/sda1', mountpoint: '/var' }],
    ['worker-2', { ...NODE_EXPORTER, instance: 'worker-2' }],
    [
      'shop/data-db-0',
      { job: 'kubelet', namespace: 'shop', persistentvolumeclaim: 'data-db-0', node: 'worker-2', device: 'sda' },
    ],
    ['monitoring/grafana', { job: 'grafana', namespace: 'monitoring', service: 'grafana' }],
    ['db-1', { alertname: 'DiskFull', severity: 'critical', instance: 'db-1:9100', job: 'node' }],
    ['checkout', { alertname: 'Backlog', queue: 'checkout', severity: 'page' }],
    ['', { alertname: 'Watchdog', severity: 'none' }],
    ['', {}],
  ])('is %j for %j', (target, labels: Record<string, string>) => expect(getAlertTarget(labels)).toBe(target));
});
