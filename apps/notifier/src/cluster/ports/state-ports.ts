import type { DueQueue } from '@tocsin/state/due-queue/due-queue';
import type { ActiveConfig } from '../../config/active-config';
import { ACKNOWLEDGEMENTS, type AcknowledgementStore } from '../../on-call/acknowledgements/acknowledgement';
import type { AlertStore } from '../../storage/alerts/alert-store';
import type { Liveness } from '../../storage/alerts/liveness.store';
import type { FailedNotificationIndex, NotificationLog } from '../../storage/notifications/notification-log';
import { getLatestRecordExpiryMs } from '../../storage/notifications/record-expiry';
import { type AnyRowKind, type OpenTable, RowTables } from '../../storage/shared-rows/row-tables';
import { SILENCES, type SilenceStore } from '../../suppression/silences/silence-store';

/**
 * The stores that make up a notifier's state: alerts, silences, the notification log, and the work queues. In a cluster
 * they are in Redis, and each notifier continues with a local copy during a Redis outage.
 */
export abstract class StatePorts {
  abstract readonly alertStore: AlertStore & { readonly position: number };
  abstract readonly rows: RowTables;
  /** A shortcut to the silences table in `rows`. */
  abstract readonly silences: SilenceStore;
  /** A shortcut to the acknowledgements table in `rows`. */
  abstract readonly acknowledgements: AcknowledgementStore;
  abstract readonly records: NotificationLog & FailedNotificationIndex;
  abstract readonly flushQueue: DueQueue;
  abstract readonly deliveryQueue: DueQueue;
  abstract readonly liveness: Liveness;
}

/** The stores in Redis themselves. Unlike the injected `StatePorts`, they never switch to a local copy. */
export abstract class SharedPorts extends StatePorts {}

/** Opens the tables of silences and acknowledgements, and those in `kinds`. */
export function openRows(
  kinds: readonly AnyRowKind[],
  open: OpenTable,
): Pick<StatePorts, 'rows' | 'silences' | 'acknowledgements'> {
  const rows = new RowTables([SILENCES, ACKNOWLEDGEMENTS, ...kinds], open);
  return { rows, silences: rows.of(SILENCES), acknowledgements: rows.of(ACKNOWLEDGEMENTS) };
}

/** The groups of the active configuration. */
export interface KnownGroups {
  /** The partition of the flush queue that these groups use. Each routing tree has its own. */
  readonly partition: string;
  readonly ids: () => Iterable<string>;
  readonly has: (id: string) => boolean;
  /** Longest time that a notification record is kept after its group was removed, ms. */
  readonly recordsKeptMs: number;
}

/** The source of the groups of whichever configuration is active. */
export abstract class GroupSource {
  abstract read(): KnownGroups;
}

/** Returns a view of the active groups. `retentionMs` is the retention of the notification log. */
export function knownGroups(
  { config, groups }: Pick<ActiveConfig, 'config' | 'groups'>,
  retentionMs: number,
): KnownGroups {
  return {
    partition: config.routes.partition,
    *ids() {
      for (const { id } of groups.groups()) yield id;
    },
    has: (id) => groups.group(id) !== undefined,
    recordsKeptMs: Math.min(getLatestRecordExpiryMs(0, config.routes.byId.values()), retentionMs),
  };
}
