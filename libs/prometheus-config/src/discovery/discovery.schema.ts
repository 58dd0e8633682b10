import {
  custom,
  type Decoded,
  type Decoder,
  duration,
  int,
  list,
  listOrEmpty,
  map,
  object,
  string,
  withDefault,
} from '@tocsin/config/decode';
import type { YamlFinding } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import { checkHttpUrl } from '@tocsin/http/client/url.schema';
import { isValidLabelName, createLabels } from '@tocsin/labels/label-set';
import { unsupported, withInlineHttp, withRevision } from '../decoders';
import {
  ADDRESS,
  type Discovery,
  type DnsDiscovery,
  type DnsType,
  type FileDiscovery,
  type HttpDiscovery,
  type TargetGroup,
} from './target-group';

export const labelSet = custom(map(string), (labels, report) => {
  for (const name of Object.keys(labels)) {
    if (!isValidLabelName(name, 'utf8')) report(`${quote(name)} is not a valid label name`, [name]);
  }
  return createLabels(Object.entries(labels));
});

const targetGroup: Decoder<TargetGroup> = custom(
  object({ targets: listOrEmpty(string), labels: withDefault(labelSet, {}) }),
  ({ targets, labels }) => ({ targets: targets.map((address) => ({ [ADDRESS]: address })), labels }),
);

/** The format of `static_configs` and of YAML files for `file_sd_configs`. */
export const targetGroups = list({
  ...targetGroup,
  decode: (place, context) =>
    place.node === null
      ? context.report(place.offset, place.path, 'empty or null target group')
      : targetGroup.decode(place, context),
});

/** Source: Prometheus `file.SDConfig`. */
const fileDiscovery: Decoder<FileDiscovery> = custom(
  object({ files: listOrEmpty(string), refresh_interval: withDefault(duration, 300_000) }),
  ({ files, refresh_interval: refreshIntervalMs }, report) => {
    if (files.length === 0) return report('file service discovery config must contain at least one path name');
    files.forEach((name, at) => {
      if (!TARGET_FILE.test(name)) {
        report(`path name ${quote(name)} is not valid for file discovery`, ['files', at]);
      }
    });
    return { kind: 'file', files, refreshIntervalMs };
  },
);

const TARGET_FILE = /^[^*]*(\*[^/]*)?\.(json|yml|yaml|JSON|YML|YAML)$/;

/** Source: Prometheus `dns.SDConfig`. */
const dnsDiscovery: Decoder<DnsDiscovery> = custom(
  object({
    names: listOrEmpty(string),
    refresh_interval: withDefault(duration, 30_000),
    type: withDefault(string, 'SRV'),
    port: withDefault(int, 0),
  }),
  ({ names, type, port, refresh_interval: refreshIntervalMs }, report) => {
    if (names.length === 0) return report('DNS-SD config must contain at least one SRV record name');
    const known = DNS_TYPES.find((one) => one === type.toUpperCase());
    if (known === undefined) return report(`invalid DNS-SD records type ${type}`, ['type']);
    if (known !== 'SRV' && port === 0) {
      return report('a port is required in DNS-SD configs for all record types except SRV');
    }
    return { kind: 'dns', names, type: known, port, refreshIntervalMs };
  },
);

const DNS_TYPES: readonly DnsType[] = ['SRV', 'A', 'AAAA', 'MX', 'NS'];

/** Source: Prometheus `http.SDConfig`. */
const httpDiscovery: Decoder<HttpDiscovery> = custom(
  withRevision(
    withInlineHttp(object({ url: withDefault(string, ''), refresh_interval: withDefault(duration, 60_000) })),
  ),
  ({ url, http, revision, refresh_interval: refreshIntervalMs }, report) => {
    if (url === '') return report('URL is missing');
    if (!/^https?:/i.test(url)) return report("URL scheme must be 'http' or 'https'", ['url']);
    if (!/^https?:\/\/[^/?#]/i.test(url)) return report('host is missing in URL', ['url']);
    const checked = checkHttpUrl(url);
    return checked.ok ? { kind: 'http', url, refreshIntervalMs, http, revision } : report(checked.error, ['url']);
  },
);

/** The mechanisms that are supported. */
export const discoveryFields = {
  static_configs: withDefault(targetGroups, []),
  file_sd_configs: listOrEmpty(fileDiscovery),
  http_sd_configs: listOrEmpty(httpDiscovery),
  dns_sd_configs: listOrEmpty(dnsDiscovery),
};

/** Returns all sources of targets in a scrape or Alertmanager configuration: static, file, HTTP, and DNS. */
export function listDiscoveries(raw: {
  [Name in keyof typeof discoveryFields]: Decoded<(typeof discoveryFields)[Name]>;
}) {
  const groups: Discovery = { kind: 'static', groups: raw.static_configs };
  return [groups, ...raw.file_sd_configs, ...raw.http_sd_configs, ...raw.dns_sd_configs];
}

/** Mechanisms of Prometheus that are not supported. */
const UNKNOWN = [
  ...['aws', 'azure', 'consul', 'digitalocean', 'docker', 'dockerswarm', 'ec2', 'ecs', 'elasticache', 'eureka', 'gce'],
  ...['hetzner', 'ionos', 'kubernetes', 'kuma', 'lightsail', 'linode', 'marathon', 'msk', 'nerve', 'nomad', 'oci'],
  ...['openstack', 'outscale', 'ovhcloud', 'puppetdb', 'rds', 'scaleway', 'serverset', 'stackit', 'triton', 'uyuni'],
  'vultr',
].map((name) => `${name}_sd_configs`);

/**
 * Returns decoders for the `…_sd_configs` fields that Tocsin doesn't support. Each decodes to a warning, which
 * `collectDiscoveryWarnings` gathers.
 */
export function createUnsupportedDiscoveryFields(consequence?: string): object {
  return Object.fromEntries(UNKNOWN.map((name) => [name, unsupported(name, consequence)]));
}

export function collectDiscoveryWarnings(raw: object): YamlFinding[] {
  return UNKNOWN.flatMap((name) => (raw as Record<string, readonly YamlFinding[]>)[name] ?? []);
}
