import type { Log } from '@tocsin/common/log/log';
import type { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import type { ImportProgressStore } from '../import/import-progress';
import type { LinkKeyStore } from '../on-call/link-key-store';
import type { ActiveConfig } from '../pipeline/active-config';
import type { UsedConfigs } from '../pipeline/reload/used-configs.store';
import type { LastMatches } from '../silences/last-matches.service';
import type { OutageMetrics } from '../state/outage.metrics';
import type { StatePorts } from '../state/state-ports';
import type { StateStatus } from '../state/state-status';
import type { Timeline } from '../timeline/timeline-event';
import type { TimelineLimits, TimelineStore } from '../timeline/timeline-store';

/** All state of a notifier, in LMDB or Redis. */
export interface NotifierStores extends StatePorts {
  readonly lastMatches: LastMatches;
  readonly importProgress: ImportProgressStore;
  readonly usedConfigs: UsedConfigs;
  readonly linkKey: LinkKeyStore;
  readonly timeline: TimelineStore;
}

/** The connection of a notifier to its state, and to the notifiers that share it. */
export interface StateConnection {
  /** Resolves when there is a state to work on. Without Redis, that is a local one after the grace period. */
  readonly ready: Promise<void>;
  /** Null: the state is embedded. */
  status(): StateStatus | null;
  /** Calls the listener when another state is in use, the shared or the local one. Its due queues may lack entries. */
  onSwitch(listener: (isShared: boolean) => void): void;
  /** Why the state is kept only in memory. Null: it is not. */
  writeProblem(): string | null;
  /** Null until `join` was called. */
  instances(): InstanceRegistry | null;
  /** The last heartbeat of any evaluator in Redis, epoch ms. Null: there is none, or Redis is not used or unavailable. */
  evaluatorHeartbeatMs(): Promise<number | null>;
  /** Announces this notifier to the others. */
  join(address: string): Promise<void>;
  stop(): Promise<void>;
}

/** What uses the state, and has to follow when it changes. */
export interface StateUsers {
  readonly active: ActiveConfig;
  readonly timeline: Timeline;
  readonly metrics: OutageMetrics;
}

export interface OpenState {
  readonly stores: NotifierStores;
  /** To be called once, before the stores are used. */
  connect(users: StateUsers): StateConnection;
}

export interface StateOptions {
  /** Unique among the processes of the installation. */
  readonly instance: string;
  /** How long Redis may be unavailable before this notifier works alone, ms. */
  readonly graceMs: number;
  readonly timelineLimits: TimelineLimits;
  /** Longest time that the notification records of a group are kept after its end, ms. */
  readonly recordRetentionMs: number;
  readonly log: Log;
}

/** What the other notifiers need to know about this one. */
export function instanceDetails({ config }: ActiveConfig): Readonly<Record<string, string>> {
  return { config: String(config.hash), routes: config.routes.partition };
}
