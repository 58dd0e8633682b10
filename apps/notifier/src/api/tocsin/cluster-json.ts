import type * as api from '@tocsin/api/cluster';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import type { StateStatus } from '../../state/state-status';

/** `registry`: null while the notifier starts. `state`: null without Redis. */
export function clusterJson(registry: InstanceRegistry | null, state: StateStatus | null): api.Cluster {
  const members = {
    self: registry?.self.name ?? null,
    instances: registry?.live().map(({ name, address, details = {} }) => ({ name, address, ...details })) ?? [],
  };
  if (state === null) return { ...members, mode: 'standalone' };
  const { phase, sinceMs, isAvailable, reachedAtMs, epoch, replicaLag } = state;
  return {
    ...members,
    mode: phase,
    since: formatRfc3339Millis(sinceMs),
    stateAvailable: isAvailable,
    stateReachedAt: reachedAtMs === null ? null : formatRfc3339Millis(reachedAtMs),
    epoch,
    replicaLag,
  };
}
