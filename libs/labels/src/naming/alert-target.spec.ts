import { describe, expect, it } from 'vitest';
import type { Labels } from '../label-set';
import { getAlertTarget, listSiteLabels } from './alert-target';

/** Returns the labels that kube-prometheus-stack adds to the series of a pod. */
function scrapedFrom(job: string, instance = '10.42.1.28:8080'): Labels {
  const pod = `kps-${job}-x2x7q`;
  return { job, instance, pod, container: job, service: `kps-${job}`, endpoint: 'http', namespace: 'monitoring' };
}

const STATE = scrapedFrom('kube-state-metrics');
const SHOP = { ...STATE, namespace: 'shop' };
const NODE = scrapedFrom('node-exporter', '10.0.0.5:9100');
const KUBELET = {
  job: 'kubelet',
  instance: '10.0.0.5:10250',
  service: 'kps-kubelet',
  namespace: 'kube-system',
  node: 'w2',
};

describe('getAlertTarget', () => {
  it.each<[string, Labels]>([
    ['w2', { ...STATE, node: 'w2', condition: 'Ready', status: 'true' }],
    ['w2', { ...STATE, alertname: 'NodeOutOfPodCapacity', node: 'w2' }],
    ['shop/cart', { ...SHOP, deployment: 'cart' }],
    ['shop/cart', { ...STATE, exported_namespace: 'shop', ingress: 'cart' }],
    ['shop/cart-0', { ...SHOP, pod: 'cart-0', statefulset: 'cart', node: 'w2' }],
    ['shop/log-agent-x', { ...SHOP, pod: 'log-agent-x', uid: '1', node: 'w2' }],
    ['monitoring/kps-kube-state-metrics-x2x7q', STATE],
    ['db1 /var', { instance: 'db1:9100', mountpoint: '/var', deployment: 'prod' }],
    ['db1:9216', { instance: 'db1:9216', replicaset: 'rs0' }],
    ['monitoring/kps-session-manager-x2x7q', { ...scrapedFrom('session-manager'), node: 'w2' }],
    ['switch1 eth0', { ...scrapedFrom('snmp-exporter', 'switch1'), ifName: 'eth0' }],
    ['w2', KUBELET],
    ['10.0.0.5:10250', { ...KUBELET, node: '', endpoint: 'https-metrics' }],
    ['db.test:5432', { job: 'probe/shop/tcp', namespace: 'shop', instance: 'db.test:5432' }],
    ['https://shop.test', { instance: 'blackbox:9115', target: 'https://shop.test' }],
    ['shop/cart', { job: 'web', instance: 'web:8080', namespace: 'shop', service: 'cart' }],
    ['10.0.0.5:8080 billing', { job: 'spring', instance: '10.0.0.5:8080', application: 'billing' }],
    ['shop/data-0', { ...KUBELET, namespace: 'shop', persistentvolumeclaim: 'data-0', device: 'sda' }],
    ['10.0.0.5 /var', { ...NODE, device: '/dev/sda1', mountpoint: '/var' }],
    ['w2', { ...NODE, nodename: 'w2' }],
    ['https://shop.test', { ...scrapedFrom('blackbox', 'https://shop.test'), node: 'w2' }],
    ['db7:9104', { job: 'mysql', instance: 'db7:9104', service: 'database' }],
    ['web5', { job: 'docker', instance: '10.0.0.5:8080', name: 'web5', image: 'nginx' }],
    ['shop/payments', { job: 'payments', namespace: 'shop' }],
    ['api', { service: 'api', stats_result: 'errors' }],
    ['Unit stopped', { rulename: 'Unit stopped', ref_id: 'A', grafana_folder: 'Rules' }],
    ['', { long: '1h', short: '5m', prometheus: 'monitoring/k8s', cluster: 'eu1', severity: 'none' }],
  ])('is %j for %j', (target, labels) => expect(getAlertTarget({ labels })).toBe(target));

  it.each<[string, string, Labels]>([
    ['shop/canary', 'shop/canary is Degraded', { ...SHOP, rollout: 'canary', phase: 'Degraded' }],
    ['shop', 'shop is stuck', SHOP],
    ['shop/cart', 'cart has no address', { ...SHOP, service: 'cart', uid: '1' }],
    ['shop/cart-0', 'cart-0 crashes', { ...SHOP, pod: 'cart-0', deployment: 'prod' }],
    ['shop/cart', 'See 10.42.1.28:8080', { ...scrapedFrom('rollouts'), exported_namespace: 'shop', name: 'cart' }],
    ['10.0.0.5 eth0', 'eth0 flaps on monitoring/kps-node-exporter-x2x7q', { ...NODE, device: 'eth0' }],
    ['monitoring/nightly', 'nightly is late', { ...scrapedFrom('pushgateway', ''), job: 'nightly' }],
    ['monitoring/nightly', 'The backup nightly failed', { ...scrapedFrom('backups'), schedule: 'nightly' }],
    [
      'billing',
      'billing lags on orders',
      { ...scrapedFrom('kafka-exporter'), consumergroup: 'billing', topic: 'orders' },
    ],
    ['monitoring/kps-db-x2x7q', '10.42.1.28:8080 is down', scrapedFrom('db')],
    ['10.0.0.9 eth0', 'eth0 of 10.0.0.9 is down', { ...scrapedFrom('snmp-exporter', '10.0.0.9'), ifName: 'eth0' }],
    ['tls', 'shop/tls expires', { ...scrapedFrom('x509-exporter'), secret_namespace: 'shop', secret_name: 'tls' }],
    ['db1 tank', 'tank is full', { instance: 'db1', pool: 'tank' }],
    ['db1', 'The tanker is full', { instance: 'db1', pool: 'tank' }],
    ['db1', 'Full\n  LABELS = map[instance:db1 pool:tank]', { instance: 'db1', pool: 'tank' }],
    ['db1', 'The load is 4', { instance: 'db1', rack: '4' }],
  ])('is %j if the description is %j', (target, description, labels) => {
    expect(getAlertTarget({ labels, annotations: { description } })).toBe(target);
  });
});

describe('listSiteLabels', () => {
  it.each<[string[], Labels]>([
    [['cluster', 'env'], { cluster: 'products', env: 'prod', region: 'eu' }],
    [['cluster'], { cluster: 'prod-eu', env: 'prod' }],
    [['region', 'deployment_environment'], { region: 'eu', deployment_environment: 'prod' }],
    [['kafka_cluster'], { cluster: '', kafka_cluster: 'events' }],
  ])('is %j for %j', (names, labels) => expect(listSiteLabels(labels)).toEqual(names));
});
