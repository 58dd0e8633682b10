import type { Decoder } from '@tocsin/config/decode';
import type { YamlFinding } from '@tocsin/config/yaml-document';

/** Mechanisms of Prometheus that are not supported. */
const UNKNOWN = [
  ...(['aws', 'azure', 'consul', 'digitalocean', 'docker', 'dockerswarm', 'ec2', 'ecs', 'elasticache'] as const),
  ...(['eureka', 'gce', 'hetzner', 'ionos', 'kubernetes', 'kuma', 'lightsail', 'linode', 'marathon'] as const),
  ...([
    'msk',
    'nerve',
    'nomad',
    'oci',
    'openstack',
    'outscale',
    'ovhcloud',
    'puppetdb',
    'rds',
    'scaleway',
    'serverset',
  ] as const),
  ...(['stackit', 'triton', 'uyuni', 'vultr'] as const),
] as const;

type UnknownDiscoveries = Record<`${(typeof UNKNOWN)[number]}_sd_configs`, Decoder<readonly YamlFinding[]>>;

/** The fields of these mechanisms. They decode to warnings. */
export function unknownDiscoveries(fieldFor: (name: string) => Decoder<readonly YamlFinding[]>): UnknownDiscoveries {
  return Object.fromEntries(
    UNKNOWN.map((name) => [`${name}_sd_configs`, fieldFor(`${name}_sd_configs`)]),
  ) as UnknownDiscoveries;
}

export function discoveryWarnings(raw: Record<keyof UnknownDiscoveries, readonly YamlFinding[]>): YamlFinding[] {
  return UNKNOWN.flatMap((name) => raw[`${name}_sd_configs`]);
}
