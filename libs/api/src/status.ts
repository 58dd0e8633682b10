/** Answer of Alertmanager's `GET /api/v2/status`. */
export interface Status {
  readonly cluster: {
    /** Name of the instance that answers. Absent while it starts. */
    readonly name?: string;
    readonly peers: readonly { readonly name: string; readonly address: string }[];
    /** `disabled` while the instance starts. */
    readonly status: 'ready' | 'disabled';
  };
  /** The running configuration with all defaults, without secrets. */
  readonly config: { readonly original: string };
  /** Start time, RFC 3339. */
  readonly uptime: string;
  readonly versionInfo: {
    readonly branch: string;
    readonly buildDate: string;
    readonly buildUser: string;
    /** The runtime, such as `node24.23.0`. */
    readonly goVersion: string;
    readonly revision: string;
    /** The Alertmanager version whose API this is, and Tocsin's: `0.35.1+tocsin.0.2.0`. */
    readonly version: string;
  };
}
