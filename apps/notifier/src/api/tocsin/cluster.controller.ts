import { Controller, Get, Inject, Res } from '@nestjs/common';
import { sendJson } from '@tocsin/http/server/error.filter';
import type { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import type { FastifyReply } from 'fastify';
import type { StateStatus } from '../../state/state-status';
import { clusterJson } from './cluster-json';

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
