import { type Labels, labelValue } from '@tocsin/labels/label-set';

/** Kubernetes objects, the most specific first. */
const OBJECTS = [
  'pod',
  'persistentvolumeclaim',
  'cronjob',
  'job_name',
  'deployment',
  'statefulset',
  'daemonset',
  'horizontalpodautoscaler',
  'ingress',
  'service',
];
const DISKS = ['mountpoint', 'device', 'disk'];
const HOSTS = ['node', 'nodename', 'host', 'hostname', 'instance'];

/** Labels that do not say what is affected. */
const OTHER = new Set([
  'alertname',
  'severity',
  'prometheus',
  'endpoint',
  'container',
  'cluster',
  'team',
  'job',
  'alertgroup',
]);
const MAX_OTHER = 3;

/** Of the exporters for Linux and Windows. Other ports tell which service is meant. */
const EXPORTER_PORT = /:(?:9100|9182)$/;

/** Which pod, disk or host an alert is about, such as `shop/cart-0` or `db-1 /var`. Exporters add labels of their own pod and address,
 *  which are not meant. '' if the labels do not say it. */
export function alertTarget(labels: Labels): string {
  const first = (names: readonly string[]): string => {
    for (const name of names) {
      const value = labelValue(labels, name);
      if (value) return value;
    }
    return '';
  };
  const isOfHost = /node.?exporter|windows.?exporter/.test(first(['job', 'container']));
  const host = first(HOSTS).replace(EXPORTER_PORT, '');
  const disk = first(DISKS);
  if (host !== '' && disk !== '' && first(['persistentvolumeclaim']) === '') return `${host} ${disk}`;
  if (host !== '' && isOfHost) return host;
  const object = first(OBJECTS);
  const namespace = first(['namespace']);
  if (object !== '') return [namespace, object].filter(Boolean).join('/');
  if (host !== '') return host;
  const others = Object.keys(labels).filter((name) => !OTHER.has(name) && labelValue(labels, name));
  return others
    .sort()
    .slice(0, MAX_OTHER)
    .map((name) => labelValue(labels, name))
    .join(' ');
}
