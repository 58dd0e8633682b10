import { latestRecordExpiryMs } from '../notifications/notification-record';
import type { ActiveConfig } from '../pipeline/active-config';

/** The groups of the active configuration. */
export interface KnownGroups {
  /** Their partition in the due queue. */
  readonly partition: string;
  readonly ids: () => Iterable<string>;
  readonly has: (id: string) => boolean;
  /** Longest time that a notification record is kept after its group was removed, ms. */
  readonly recordsKeptMs: number;
}

/** `retentionMs`: of the notification log. */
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
    recordsKeptMs: Math.min(latestRecordExpiryMs(0, config.routes.byId.values()), retentionMs),
  };
}
