import { Controller, Get } from '@nestjs/common';
import type { Cluster, ClusterInstance } from '@tocsin/api/status';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';
import type { Instance, InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import type { QueueStatus } from '@tocsin/state/queue/queue-status';
import { StateConnection } from '../storage/connection/state-connection';
import type { StateStatus } from '../storage/connection/state-status';

/** Serves the status of the cluster: its notifiers, their connection to Redis, and the alert queue. */
@Controller('api/tocsin/v1')
export class ClusterController {
  constructor(private readonly connection: StateConnection) {}

  @Get('cluster')
  @Requires('viewer')
  @Operation({
    id: 'getCluster',
    summary: 'Lists the notifiers, and whether each can reach Redis',
    response: 'Cluster',
  })
  async cluster(): Promise<Cluster> {
    const queue = await this.connection.readQueueStatus();
    return clusterJson(this.connection.instances(), this.connection.status(), queue);
  }
}

/** Builds the response of `GET /cluster`. `registry` is null during startup, and `state` is null without Redis. */
export function clusterJson(
  registry: InstanceRegistry | null,
  state: StateStatus | null,
  queue: QueueStatus | null,
): Cluster {
  const members = {
    self: registry?.self.name ?? null,
    instances: registry?.live().map(instanceJson) ?? [],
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
    queue: queue && { depth: queue.depth, oldestJobAgeSeconds: queue.oldestAgeMs / 1_000, failedJobs: queue.failed },
  };
}

function instanceJson({ name, address, details = {} }: Instance): ClusterInstance {
  // `GET /health` serves the report, and `deliveries` is only for the other notifiers.
  const { report: _report, deliveries: _deliveries, ...hashes } = details;
  return { name, address, ...hashes };
}
