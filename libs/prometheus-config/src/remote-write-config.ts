import type { TextMap } from '@tocsin/go/maps';
import type { HttpConfig } from '@tocsin/http/client/http-config';
import type { Labels } from '@tocsin/labels/label-set';

/** A remote write target. Source: an entry of `remote_write`, or `--remote-write.url`. */
export interface RemoteWriteConfig {
  /** Identifies the queue. It is a hash of the name, so the queue survives a change of the URL. */
  readonly id: string;
  /**
   * Name in metrics and logs. Defaults to the first digits of a hash of the URL, or of all settings if another target
   * has the same URL.
   */
  readonly name: string;
  readonly url: string;
  /** Timeout of a request, in milliseconds. Source: `remote_timeout`. Defaults to 30,000. */
  readonly timeoutMs: number;
  readonly headers: TextMap;
  /** Relabels a series; null if it is dropped. Source: `write_relabel_configs`. */
  readonly relabel: (labels: Labels) => Labels | null;
  readonly queue: RemoteWriteLimits;
  /** How metric metadata is sent. Null if it isn't. Series from rules have no metadata. Source: `metadata_config`. */
  readonly metadata: MetadataLimits | null;
  readonly http: HttpConfig;
}

/** The settings of `queue_config` that Tocsin uses. */
export interface RemoteWriteLimits {
  /** Maximum number of concurrent requests. Defaults to 50. */
  readonly maxShards: number;
  /** Maximum number of samples in a request. Defaults to 2,000. */
  readonly maxSamplesPerSend: number;
  /** The delay after the first failure, in ms. It doubles with each failure, up to `maxBackoffMs`. Defaults to 30. */
  readonly minBackoffMs: number;
  /** Defaults to 5,000. */
  readonly maxBackoffMs: number;
  /** Maximum age of samples that are sent, in milliseconds; 0 is unlimited. Defaults to 0. */
  readonly sampleAgeLimitMs: number;
}

/** How often, and in what batch size, remote write sends metric metadata. Source: Prometheus's `metadata_config`. */
export interface MetadataLimits {
  /** How often the metadata of all metrics is sent, in milliseconds. Defaults to 60,000. */
  readonly intervalMs: number;
  /** Maximum number of metrics in a request. Defaults to 2,000. */
  readonly maxPerSend: number;
}

export const DEFAULT_METADATA_LIMITS: MetadataLimits = { intervalMs: 60_000, maxPerSend: 2_000 };

export const DEFAULT_REMOTE_WRITE_LIMITS: RemoteWriteLimits = {
  maxShards: 50,
  maxSamplesPerSend: 2_000,
  minBackoffMs: 30,
  maxBackoffMs: 5_000,
  sampleAgeLimitMs: 0,
};
