/** The response to Alertmanager's `GET /api/v2/status`. */
export interface Status {
  readonly cluster: {
    /** Name of the responding instance. Absent while it starts. */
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
    /** The Alertmanager version whose API this is, and Tocsin's: `0.35.1+tocsin.0.5.0`. */
    readonly version: string;
  };
}

/**
 * The response to `GET /api/tocsin/v1/cluster`: the notifiers that share their state through Redis. Times are RFC 3339.
 */
export type Cluster = ClusterMembers & ({ readonly mode: 'standalone' } | SharedState);

interface ClusterMembers {
  /** The name of the responding instance. Null while it is starting. */
  readonly self: string | null;
  readonly instances: readonly ClusterInstance[];
}

/** One notifier in the cluster. */
export interface ClusterInstance {
  readonly name: string;
  /** `host:port`. */
  readonly address: string;
  /** Hash of its configuration. */
  readonly config?: string;
  /** A hash of the routing tree. It differs between two instances if they would give the same group different IDs. */
  readonly routes?: string;
}

/** The state of the connection to Redis. These fields are absent in `standalone` mode, which doesn't use Redis. */
export interface SharedState {
  /**
   * The instance's mode:
   *
   * - `starting`: it has not connected to Redis yet.
   * - `shared`: normal operation.
   * - `restoring`: it is restoring state that Redis lost.
   * - `outage`: outage mode. Redis is unavailable, so each instance sends notifications independently.
   */
  readonly mode: 'starting' | 'shared' | 'restoring' | 'outage';
  /** When this mode began. */
  readonly since: string;
  /** Whether Redis responded to the last command. */
  readonly stateAvailable: boolean;
  /** When Redis last responded. Null if it never has. */
  readonly stateReachedAt: string | null;
  /** An ID that changes when Redis loses its data. Empty until it is known. */
  readonly epoch: string;
  /**
   * The number of changes in Redis that this instance has not yet applied to its in-memory copy of the shared state.
   */
  readonly replicaLag: number;
  /** Null while Redis is unavailable. */
  readonly queue: AlertsQueue | null;
}

/** What the response to a change adds in outage mode. */
export interface OutageWarnings {
  /** Present if only this notifier knows of the change, because Redis is unavailable. */
  readonly warnings?: readonly string[];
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

/** The response to `GET /api/tocsin/v1/config`. */
export interface RunningConfig {
  /** The configuration file, without secrets. */
  readonly config: string;
  readonly hash: string;
}

/** The response to `GET /api/tocsin/v1/config/lint`: warnings about the running configuration. */
export interface ConfigLint {
  readonly findings: readonly LintFinding[];
}

/** A lint warning about the configuration, with its position. */
export interface LintFinding {
  /** Such as `route-unreachable`; docs/reference/alertmanager-yml.md lists all. */
  readonly code: string;
  /** The file that the finding is in. Absent for the main configuration file. */
  readonly file?: string;
  readonly line: number;
  readonly column: number;
  /** The setting's path, such as `route.routes[2].receiver`. Unlike `line`, it doesn't depend on the file's layout. */
  readonly path: string;
  readonly message: string;
}
