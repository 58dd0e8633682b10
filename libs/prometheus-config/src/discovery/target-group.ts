import type { HttpConfig } from '@tocsin/http/client/http-config';
import type { Labels } from '@tocsin/labels/label-set';

/** Label with the `host:port` of a target. */
export const ADDRESS = '__address__';

/** Targets with common labels. Source: Prometheus `targetgroup.Group`. */
export interface TargetGroup {
  /** The labels of each target, with at least `__address__`. */
  readonly targets: readonly Labels[];
  /** Labels of all targets; a target's own labels take precedence. */
  readonly labels: Labels;
}

export type Discovery =
  { readonly kind: 'static'; readonly groups: readonly TargetGroup[] } | FileDiscovery | HttpDiscovery | DnsDiscovery;

/** Source: an entry of `file_sd_configs`. */
export interface FileDiscovery {
  readonly kind: 'file';
  /** Paths and patterns. */
  readonly files: readonly string[];
  /** Default 300 000. Changes of files are also noticed at once. */
  readonly refreshIntervalMs: number;
}

/** Source: an entry of `http_sd_configs`. */
export interface HttpDiscovery {
  readonly kind: 'http';
  readonly url: string;
  /** Also the limit of a request. Default 60 000. */
  readonly refreshIntervalMs: number;
  readonly http: HttpConfig;
  /** Changes with any setting, secrets included. */
  readonly revision: string;
}

/** Source: an entry of `dns_sd_configs`. */
export interface DnsDiscovery {
  readonly kind: 'dns';
  readonly names: readonly string[];
  readonly type: DnsType;
  /** Port for records without one: all types but SRV. */
  readonly port: number;
  /** Default 30 000. */
  readonly refreshIntervalMs: number;
}

export type DnsType = 'SRV' | 'A' | 'AAAA' | 'MX' | 'NS';

/** Finds targets that change over time. */
export interface TargetSource {
  /** The current targets; the last known ones if they cannot be read. Never rejects. */
  find(): Promise<readonly TargetGroup[]>;
  /** Whether the last `find` could not read them, or not all. */
  readonly hasFailed: boolean;
  /** Calls `onChange` when targets may have changed. Returns a function that stops watching and cancels running
   *  lookups. */
  watch(onChange: () => void): () => void;
}
