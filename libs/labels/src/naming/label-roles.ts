// What a label says about an alert, judging by conventional names. Each list has the preferred name first.

export const NAMESPACE_LABELS = ['exported_namespace', 'namespace', 'kubernetes_namespace', 'k8s_namespace_name'];

export const POD_LABELS = ['exported_pod', 'pod', 'pod_name', 'kubernetes_pod_name', 'k8s_pod_name'];

/** The Kubernetes objects that Prometheus never adds to a scraped series, unlike a pod or a service. */
export const OBJECT_LABELS = [
  ...['persistentvolumeclaim', 'cronjob', 'job_name', 'deployment', 'statefulset', 'daemonset', 'replicaset'],
  ...['horizontalpodautoscaler', 'poddisruptionbudget', 'resourcequota', 'ingress'],
];

/** The labels that name a machine or a probed address. `instance` may be just the address of an exporter. */
export const HOST_LABELS = [
  ...['exported_node', 'node', 'nodename', 'node_name', 'kubernetes_node', 'k8s_node_name'],
  ...['host', 'hostname', 'Hostname', 'host_name', 'instance_name', 'exported_instance', 'instance', 'target'],
];

/** The labels that mean nothing without their host. */
export const DEVICE_LABELS = ['mountpoint', 'device', 'disk', 'interface', 'ifName'];

/** The labels that name something within a host or an application, even if the alert's texts don't mention it. */
export const PART_LABELS = [
  ...['name', ...DEVICE_LABELS, 'volume', 'persistentvolume', 'consumergroup', 'queue', 'topic'],
  ...['datname', 'database', 'slo', 'container_name', 'application', 'exported_service', 'exported_job'],
];

export const SERVICE_LABELS = ['service', 'service_name', 'application', 'app'];

/** The labels that Prometheus adds to everything that it scrapes from a Kubernetes pod. */
export const SCRAPE_LABELS = ['job', 'instance', 'namespace', 'pod', 'service', 'container', 'endpoint'];

export const CLUSTER_LABELS = ['cluster', 'cluster_name', 'k8s_cluster_name'];
export const ENVIRONMENT_LABELS = ['environment', 'env', 'deployment_environment_name', 'stage'];
export const REGION_LABELS = ['datacenter', 'dc', 'site', 'region'];

/** The last words of labels about routing, about a state, and about the monitoring itself. */
const ATTRIBUTE_WORDS: ReadonlySet<string> = new Set([
  ...['severity', 'priority', 'level', 'team', 'owner', 'maintainer', 'receiver', 'tier', 'category', 'tags'],
  ...['reason', 'state', 'status', 'phase', 'condition', 'result', 'code', 'color', 'effect', 'key', 'value'],
  ...['type', 'fstype', 'kind', 'mode', 'method', 'verb', 'version', 'image', 'uid', 'uuid', 'le', 'quantile'],
  ...['alertname', 'alertstate', 'alertgroup', 'folder', 'prometheus', 'replica', 'monitor', 'source', 'threshold'],
]);

/** Matches a duration such as a burn rate's window, a boolean, a hash, or the path of a scrape. */
const ATTRIBUTE_VALUE = /^(?:\d{1,4}[smhdw]|true|false|[\da-f]{32,64}|\/metrics(?:\/\w+)?)$/i;

/** Returns whether a label describes an alert, as `reason` and `team` do, instead of naming something. */
export function isAttribute(name: string, value: string): boolean {
  const lastWord = name.slice(name.lastIndexOf('_') + 1).toLowerCase();
  return ATTRIBUTE_WORDS.has(lastWord) || name.startsWith('__') || ATTRIBUTE_VALUE.test(value);
}

/** Returns whether a pod, service, or job is named like a program that only reports on other things. */
export function isExporterName(value: string): boolean {
  return /exporter|pushgateway|cadvisor|-metrics\b/.test(value);
}

/** Like `isExporterName`, but includes programs that also report on themselves, such as controllers. */
export function isReporterName(value: string): boolean {
  return isExporterName(value) || /-(?:operator|controller|manager|mgr|collector|agent)\b/.test(value);
}

/** Returns whether a value is only a number, which says nothing without its label's name. */
export function isNumber(value: string): boolean {
  return !Number.isNaN(Number(value));
}

/** Returns whether a value is an IP address or `localhost`, with or without a port. */
export function isAddress(value: string): boolean {
  return /^(?:\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]{2,39}\]|localhost)(?::\d{1,5})?$/i.test(value);
}
