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
    /** The Alertmanager version whose API this is, and Tocsin's: `0.35.1+tocsin.0.3.0`. */
    readonly version: string;
  };
}

/** Answer of `GET /api/tocsin/v1/cluster`: the notifiers that share their state through Redis. Times are RFC 3339. */
export type Cluster = ClusterMembers & ({ readonly mode: 'standalone' } | SharedState);

interface ClusterMembers {
  /** Name of the instance that answers. Null: it is still starting. */
  readonly self: string | null;
  readonly instances: readonly ClusterInstance[];
}

export interface ClusterInstance {
  readonly name: string;
  /** `host:port`. */
  readonly address: string;
  /** Hash of its configuration. */
  readonly config?: string;
  /** Differs between instances that would give the same group different IDs. */
  readonly routes?: string;
}

/** Absent in `standalone` mode, which has no Redis. */
export interface SharedState {
  /**
   * `starting`: Redis was not reached yet. `shared`: normal operation. `restoring`: this instance restores state that Redis
   * lost. `alone`: Redis is unavailable, and each instance sends notifications on its own.
   */
  readonly mode: 'starting' | 'shared' | 'restoring' | 'alone';
  /** When this mode began. */
  readonly since: string;
  /** Whether Redis answered the last command. */
  readonly stateAvailable: boolean;
  /** When Redis last answered. Null: never. */
  readonly stateReachedAt: string | null;
  /** Changes when Redis loses its data. Empty: not known yet. */
  readonly epoch: string;
  /** Number of changes in Redis that this instance has not applied yet. */
  readonly replicaLag: number;
  /** Null while Redis is unavailable. */
  readonly queue: AlertsQueue | null;
}

/** The BullMQ queue that carries alerts from the evaluators to the notifiers. */
export interface AlertsQueue {
  /** Number of jobs that no notifier has finished processing. */
  readonly depth: number;
  /** Age of the oldest of these jobs, or 0 if there are none. */
  readonly oldestJobAgeSeconds: number;
  /** Number of jobs that failed their last attempt within the past hour. */
  readonly failedJobs: number;
}

/** Answer of `GET /api/tocsin/v1/config`. */
export interface RunningConfig {
  /** The configuration file, without secrets. */
  readonly config: string;
  readonly hash: string;
}

/** Answer of `GET /api/tocsin/v1/config/lint`: warnings about the running configuration. */
export interface ConfigLint {
  readonly findings: readonly LintFinding[];
}

export interface LintFinding {
  /** Such as `route-unreachable`; docs/reference/alertmanager-yml.md lists all. */
  readonly code: string;
  /** If it is not in the main configuration file. */
  readonly file?: string;
  readonly line: number;
  readonly column: number;
  /** Such as `route.routes[2].receiver`. Unlike the line, it is the same in the running configuration. */
  readonly path: string;
  readonly message: string;
}
