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

/** One source of targets: `static_configs`, or an entry of a supported `…_sd_configs` list. */
export type Discovery =
  | { readonly kind: 'static'; readonly groups: readonly TargetGroup[] }
  | FileDiscovery
  | HttpDiscovery
  | DnsDiscovery;

/** An entry of `file_sd_configs`. */
export interface FileDiscovery {
  readonly kind: 'file';
  /** Paths and patterns. */
  readonly files: readonly string[];
  /** Defaults to 5 minutes. Changes to the files are also picked up immediately. */
  readonly refreshIntervalMs: number;
}

/** An entry of `http_sd_configs`. */
export interface HttpDiscovery {
  readonly kind: 'http';
  readonly url: string;
  /** Defaults to 1 minute. It is also the request timeout. */
  readonly refreshIntervalMs: number;
  readonly http: HttpConfig;
  /** A hash of all the entry's settings, including secrets, which tells a reload whether the entry has changed. */
  readonly revision: string;
}

/** An entry of `dns_sd_configs`. */
export interface DnsDiscovery {
  readonly kind: 'dns';
  readonly names: readonly string[];
  readonly type: DnsType;
  /** Port for records without one: all types but SRV. */
  readonly port: number;
  /** Defaults to 30,000. */
  readonly refreshIntervalMs: number;
}

export type DnsType = 'SRV' | 'A' | 'AAAA' | 'MX' | 'NS';

/** Finds targets that change over time. */
export interface TargetSource {
  /** The current targets; the last known ones if they cannot be read. Never rejects. */
  find(): Promise<readonly TargetGroup[]>;
  /** Whether the last `find` failed, in whole or in part. */
  readonly hasFailed: boolean;
  /**
   * Calls `onChange` when targets may have changed. Returns a function that stops watching and cancels running lookups.
   */
  watch(onChange: () => void): () => void;
}
