import { Controller, Get, Inject, Res } from '@nestjs/common';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { sendJson } from '@tocsin/http/server/error.filter';
import type { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import type { FastifyReply } from 'fastify';
import type { StateStatus } from '../../state/state-phase';

export interface ClusterParts {
  /** Null while the notifier starts. */
  readonly instances: () => InstanceRegistry | null;
  /** Null without Redis. */
  readonly state: () => StateStatus | null;
}

export const CLUSTER_PARTS = Symbol('ClusterParts');

/** `GET /api/tocsin/v1/cluster`: the notifiers of the cluster, and their shared state. */
@Controller('api/tocsin/v1/cluster')
export class ClusterController {
  constructor(@Inject(CLUSTER_PARTS) private readonly parts: ClusterParts) {}

  @Get()
  get(@Res() reply: FastifyReply): void {
    sendJson(reply, clusterJson(this.parts.instances(), this.parts.state()));
  }
}

import type * as api from '@tocsin/api/cluster';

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
