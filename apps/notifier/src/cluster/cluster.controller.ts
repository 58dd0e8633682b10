import { Controller, Get, Inject } from '@nestjs/common';
import type { SilenceMatches } from '@tocsin/api/silences';
import type { Cluster } from '@tocsin/api/status';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { Operation } from '@tocsin/http/server/operation.decorator';
import type { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import type { QueueStatus } from '@tocsin/state/queue/queue-status.client';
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

  @Get('cluster')
  @Operation({ id: 'getCluster', summary: 'The notifiers, and whether they reach Redis', response: 'Cluster' })
  async cluster(): Promise<Cluster> {
    const queue = await this.parts.readQueueStatus();
    return clusterJson(this.parts.instances(), this.parts.state(), queue);
  }

  @Get('silence-matches')
  @Operation({
    id: 'listSilenceMatches',
    summary: 'When each silence last matched an alert',
    response: 'SilenceMatches',
  })
  async silenceMatches(): Promise<SilenceMatches> {
    const times = [...(await this.matches.all())].map(([id, ms]) => [id, formatRfc3339Millis(ms)] as const);
    return Object.fromEntries(times);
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
