import { Controller, Get, Inject, Res } from '@nestjs/common';
import type { SilenceMatches } from '@tocsin/api/silences';
import type { Cluster } from '@tocsin/api/status';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { sendJson } from '@tocsin/http/server/error.filter';
import type { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import type { QueueStatus } from '@tocsin/state/queue/queue-status.client';
import type { FastifyReply } from 'fastify';
import { LastMatchesService } from '../silences/last-matches.service';
import type { StateStatus } from '../state/state-phase';
import { API_PARTS, type ApiParts } from '../api/api-parts';

/** What all notifiers of an installation share. */
@Controller('api/tocsin/v1')
export class StateController {
  constructor(
    @Inject(API_PARTS) private readonly parts: Pick<ApiParts, 'instances' | 'state' | 'readQueueStatus'>,
    @Inject(LastMatchesService) private readonly matches: Pick<LastMatchesService, 'all'>,
  ) {}

  /** The notifiers of the cluster, and their shared state. */
  @Get('cluster')
  async cluster(@Res() reply: FastifyReply): Promise<void> {
    const queue = await this.parts.readQueueStatus();
    sendJson(reply, clusterJson(this.parts.instances(), this.parts.state(), queue));
  }

  /** When each silence last matched an alert. */
  @Get('silence-matches')
  async silenceMatches(@Res() reply: FastifyReply): Promise<void> {
    const times = [...(await this.matches.all())].map(([id, ms]) => [id, formatRfc3339Millis(ms)] as const);
    sendJson(reply, Object.fromEntries(times) satisfies SilenceMatches);
  }
}

/** `registry`: null while the notifier starts. `state`: null without Redis. */
export function clusterJson(
  registry: InstanceRegistry | null,
  state: StateStatus | null,
  queue: QueueStatus | null,
): Cluster {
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
    queue: queue && { depth: queue.depth, oldestJobAgeSeconds: queue.oldestAgeMs / 1_000, failedJobs: queue.failed },
  };
}
