// Decides what an alert is about, for messages, phone calls, the web UI, the command line, and MCP (ADR 70).
import { ascending } from '@tocsin/common/order';
import { joinNonEmpty, truncateRunes } from '@tocsin/common/text';
import { type Labels, labelValue, sortedNames } from '../label-set';
import { AlertHints, type DescribedAlert } from './alert-hints';
import {
  CLUSTER_LABELS,
  DEVICE_LABELS,
  ENVIRONMENT_LABELS,
  HOST_LABELS,
  isAddress,
  isAttribute,
  isExporterName,
  isNumber,
  isReporterName,
  NAMESPACE_LABELS,
  OBJECT_LABELS,
  PART_LABELS,
  POD_LABELS,
  REGION_LABELS,
  SCRAPE_LABELS,
  SERVICE_LABELS,
} from './label-roles';

/** The names of the labels that say what an alert is about. */
export interface AlertTarget {
  /** The label of a namespace or a host. Undefined if the alert has none, or only that of its exporter. */
  readonly place: string | undefined;
  /** Up to two labels of what is affected there, such as a pod or a disk. Empty if it is the place itself. */
  readonly objects: readonly string[];
}

/** The label of each kind that could name an alert best. */
type Candidates = Readonly<Record<'namespace' | 'pod' | 'host' | 'part', string | undefined>>;

const MAX_OBJECTS = 2;
const MAX_VALUE_LENGTH = 300;

/** Among labels without a conventional name, only this many are considered, and only those with short values. */
const MAX_OTHER_LABELS = 50;
const MAX_OTHER_LENGTH = 80;

/** Matches the ports of node_exporter and windows_exporter. Other ports are kept, because they identify a service. */
const HOST_EXPORTER_PORT = /:(?:9100|9182)$/;

const CONVENTIONAL_LABELS: ReadonlySet<string> = new Set(
  [SCRAPE_LABELS, NAMESPACE_LABELS, POD_LABELS, HOST_LABELS, CLUSTER_LABELS, ENVIRONMENT_LABELS, REGION_LABELS].flat(),
);

/** Returns what an alert is about, such as `shop/cart-0` or `db-1 /var`, or '' if no label says so. */
export function getAlertTarget(alert: DescribedAlert): string {
  return formatTarget(alert.labels, findTarget(alert));
}

/** Joins the values of a target's labels. */
export function formatTarget(labels: Labels, { place, objects }: AlertTarget): string {
  const read = (name: string): string => truncateRunes(labelValue(labels, name) ?? '', MAX_VALUE_LENGTH);
  const object = objects.map(read).join(' ');
  if (place === undefined) return object;
  const isPath = NAMESPACE_LABELS.includes(place) && !object.includes('/');
  return joinNonEmpty([read(place).replace(HOST_EXPORTER_PORT, ''), object], isPath ? '/' : ' ');
}

/** Chooses the labels that name what is broken, and not the exporter that reports it. The first rule that applies wins. */
export function findTarget(alert: DescribedAlert): AlertTarget {
  const hints = new AlertHints(alert);
  const [namespace] = hints.listPresent(NAMESPACE_LABELS);
  const [pod] = hints.listPresent(POD_LABELS);
  const host = findHost(hints);

  // 1. A Kubernetes object, or a pod that is clearly meant. Elsewhere, `deployment` or `replicaset` groups hosts.
  const isPlainHost = host !== undefined && namespace === undefined && pod === undefined;
  const object = isPlainHost ? undefined : findObject(hints, pod);
  if (object !== undefined) return toTarget(namespace, object);

  // 2. The pod, if it reports on itself.
  const part = findPart(hints, pod, host);
  const candidates = { namespace, pod, host, part };
  if (isAboutPod(hints, candidates)) return toTarget(namespace, pod, part);

  // 3. A host, or a part of it.
  if (isAboutHost(hints, candidates)) return toTarget(host, part);

  // 4. Something that an exporter or a controller reports on. It needn't be in that program's namespace.
  if (part !== undefined) {
    const isOwnNamespace =
      !isReporterName(hints.read(pod)) || namespace === 'exported_namespace' || hints.pointsTo(namespace);
    return toTarget(isOwnNamespace ? namespace : undefined, part);
  }

  // 5. Whatever the rule has kept.
  return toTarget(namespace, ...listLastResorts(hints, candidates));
}

/** Lists the labels that tell production from staging: those of the cluster (or else the region) and the environment. */
export function listSiteLabels(labels: Labels): string[] {
  const present = sortedNames(labels).filter((name) => labels[name] !== '');
  const find = (names: readonly string[]) => names.find((name) => present.includes(name));
  const cluster = find(CLUSTER_LABELS) ?? present.find((name) => name.endsWith('_cluster')) ?? find(REGION_LABELS);
  const environment = find(ENVIRONMENT_LABELS) ?? present.find((name) => /_(?:env|environment)$/.test(name));
  const toWords = (name: string) => `-${labels[name]!.slice(0, MAX_VALUE_LENGTH).replace(/[_.:/ ]/g, '-')}-`;
  if (cluster && environment && toWords(cluster).includes(toWords(environment))) return [cluster];
  return [cluster, environment].filter((name) => name !== undefined);
}

/** Returns whether a label says only where an alert was scraped, so that it would mislead beside the alert's name. */
export function isReporterLabel(name: string, labels: Labels, { place, objects }: AlertTarget): boolean {
  if (!SCRAPE_LABELS.includes(name) || name === place || objects.includes(name)) return false;
  const read = (one: string): string => labelValue(labels, one) ?? '';
  if (name === 'namespace') return ['pod', 'service', 'endpoint'].some(read) || isReporterName(read('job'));
  return ['pod', 'instance', 'endpoint'].includes(name) || isReporterName(read(name));
}

function toTarget(place: string | undefined, ...objects: (string | undefined)[]): AlertTarget {
  return { place, objects: objects.filter((name) => name !== undefined) };
}

function findObject(hints: AlertHints, pod: string | undefined): string | undefined {
  const objects = hints.listPresent(OBJECT_LABELS);
  const object = objects.find((name) => hints.pointsTo(name)) ?? objects[0];
  if (pod === undefined) return object;
  if (object !== undefined) {
    const ownsPod = hints.read(pod).startsWith(`${hints.read(object)}-`);
    if (hints.pointsTo(object)) return ownsPod && hints.pointsTo(pod) ? pod : object;
    return ownsPod || hints.findMention(pod) < Infinity ? pod : object;
  }
  // Some rules about a host's device mention the pod of its exporter.
  if (isFromHostExporter(hints) && hints.listPresent(DEVICE_LABELS).length > 0) return undefined;
  if (hints.findMention(pod) < Infinity) return pod;
  // An alert such as `NodeOutOfPodCapacity` is named after pods, but has only that of its exporter.
  if (isReporterName(hints.read(pod)) && hints.read('node') !== '' && hints.pointsTo('node')) return undefined;
  if (isReportedOn(hints, 'service', pod) && hints.findMention('service') < Infinity) return undefined;
  // A scrape doesn't add these labels, so the series itself is about a pod.
  const hasPodLabels = hints.listPresent(['uid', 'image', 'exported_pod']).length > 0;
  return hasPodLabels || hints.isNamedAfter('pod') || hints.isNamedAfter('container') ? pod : undefined;
}

/** Returns whether the pod is an exporter, and a label such as `job` or `service` names something other than it. */
function isReportedOn(hints: AlertHints, name: string, pod: string | undefined): boolean {
  const value = hints.read(name);
  return isExporterName(hints.read(pod)) && !isExporterName(value) && !hints.read(pod).includes(value);
}

/** Prefers a name to an IP address, and among names, one that the alert points to. */
function findHost(hints: AlertHints): string | undefined {
  const hosts = hints.listPresent(HOST_LABELS);
  if (hosts.length <= 1) return hosts[0];
  const named = hosts.filter((name) => isHostName(hints, name));
  return named.find((name) => hints.pointsTo(name) || isUrl(hints.read(name))) ?? named[0] ?? hosts[0];
}

function isHostName(hints: AlertHints, name: string): boolean {
  const value = hints.read(name);
  return !isAddress(value) && (name !== 'instance' || isUrl(value) || !isReporterName(value));
}

function isUrl(value: string): boolean {
  return value.includes('://');
}

/** Finds the label of a disk, a queue, a certificate, or anything else that the alert points to. */
function findPart(hints: AlertHints, pod: string | undefined, host: string | undefined): string | undefined {
  const scraped = [pod, host, 'job'].map((name) => hints.read(name));
  // Labels such as `app` often just repeat the name of what was scraped.
  const isNew = (name: string): boolean => !scraped.some((value) => value.includes(hints.read(name)));
  const others = listOtherLabels(hints).filter(
    (name) => hints.read(name) !== hints.read(host) && !isNumber(hints.read(name)),
  );
  const known = PART_LABELS.filter((name) => others.includes(name));
  if (known.includes('mountpoint')) return 'mountpoint';
  const hinted = others.filter((name) => isNew(name) && hints.pointsTo(name));
  return (
    known.find((name) => hints.pointsTo(name)) ??
    hinted.sort(ascending((name) => hints.findMention(name)))[0] ??
    known.find((name) => !['name', 'application'].includes(name) || isNew(name))
  );
}

/** Lists the labels that may name something, apart from those of namespaces, pods, hosts, and sites. */
function listOtherLabels(hints: AlertHints): string[] {
  // The Prometheus Operator adds `service` together with `endpoint`. Otherwise, it is the user's own label.
  const hasOwnService = hints.read('endpoint') === '' && !isReporterName(hints.read('service'));
  const names = sortedNames(hints.labels).filter((name) => {
    const value = hints.read(name);
    const isOther = name === 'service' ? hasOwnService : !CONVENTIONAL_LABELS.has(name) && !name.endsWith('_namespace');
    return isOther && value !== '' && value.length <= MAX_OTHER_LENGTH && !isAttribute(name, value);
  });
  const sites = names.length > 0 ? listSiteLabels(hints.labels) : [];
  return names.filter((name) => !sites.includes(name)).slice(0, MAX_OTHER_LABELS);
}

function isAboutPod(hints: AlertHints, { namespace, pod, host, part }: Candidates): boolean {
  if (pod === undefined || isReporterName(hints.read(pod)) || isUrl(hints.read(host))) return false;
  if (host !== 'instance' && hints.pointsTo(host)) return false;
  // The pod isn't in that namespace, so it only reports on something there.
  if (namespace === 'exported_namespace' && part !== undefined) return false;
  // The instance is the pod's address. Without that label, the rule has chosen to aggregate by pod.
  if (host === undefined || hints.pointsTo('instance')) return true;
  return part !== 'name' && !hints.pointsTo(part);
}

function isAboutHost(hints: AlertHints, { namespace, pod, host, part }: Candidates): boolean {
  if (host === undefined) return false;
  if (isFromHostExporter(hints) || isUrl(hints.read(host)) || DEVICE_LABELS.includes(part ?? '')) return true;
  const isScrapedAddress = host === 'instance' && /:\d{1,5}$/.test(hints.read(host));
  // In Kubernetes, `node` may only say where the pod runs.
  if (host.includes('node') && pod !== undefined && !isExporterName(hints.read(pod))) return hints.pointsTo(host);
  if (!isScrapedAddress) return part === undefined || namespace === undefined || hints.pointsTo(host);
  if (part !== undefined) return pod === undefined && isPartOfInstance(hints, part, namespace);
  // The address is usually that of the pod, but an exporter may put the server that it queries there.
  if (pod !== undefined)
    return isHostName(hints, host) || (hints.pointsTo(host) && hints.read(pod).includes('exporter'));
  if (namespace === undefined || hints.pointsTo(host)) return true;
  const hasOwnService = listOtherLabels(hints).some((name) => SERVICE_LABELS.includes(name));
  if (hasOwnService || hints.pointsTo(namespace) || hints.findMention('job') < Infinity) return false;
  // An endpoint without a pod is a machine, as for the kubelet or etcd.
  return isHostName(hints, host) || hints.read('endpoint') !== '';
}

function isFromHostExporter(hints: AlertHints): boolean {
  if (HOST_EXPORTER_PORT.test(hints.read('instance'))) return true;
  return ['job', 'pod'].some((name) => /(?:node|windows).?exporter/.test(hints.read(name)));
}

/** Returns whether the scraped address says where a part is, and not just who reports on it. */
function isPartOfInstance(hints: AlertHints, part: string, namespace: string | undefined): boolean {
  if (isReporterName(hints.read('instance'))) return false;
  const isReported = part === 'name' || isReporterName(hints.read('job'));
  if (namespace !== undefined) return hints.pointsTo('instance') && !isReported;
  return isHostName(hints, 'instance') || hints.pointsTo('instance') || !isReported;
}

/** Lists labels for an alert that points to no object or host. An exporter that has failed is named here. */
function listLastResorts(hints: AlertHints, { namespace, pod }: Candidates): string[] {
  const owners = hints.listPresent([...POD_LABELS, ...SERVICE_LABELS, 'container', 'job']);
  const [hinted] = owners.filter((name) => hints.pointsTo(name)).sort(ascending((name) => hints.findMention(name)));
  if (hinted !== undefined) return [pod === undefined || isReportedOn(hints, hinted, pod) ? hinted : pod];
  // An alert that points only to its namespace or cluster isn't about the exporter.
  const isAboutScope = [namespace, ...listSiteLabels(hints.labels)].some((name) => hints.pointsTo(name));
  const owner = owners.find((name) => !isAboutScope || !isReporterName(hints.read(name)));
  if (owner !== undefined && (owner !== 'job' || namespace !== undefined)) return [owner];
  const others = listOtherLabels(hints).filter((name) => !name.endsWith('_id'));
  if (others.length === 0) return owner === undefined ? [] : [owner];
  const names = others.filter((name) => /(?:name|service)$/i.test(name));
  return (names.length > 0 ? names : others).slice(0, MAX_OBJECTS);
}
