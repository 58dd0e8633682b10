import { All, Controller, Get, Inject, Req, Res } from '@nestjs/common';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { MetricsSource } from '@tocsin/promql-engine/metrics-source';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { API_PARTS, type ApiParts } from './api-parts';
import { forwardIfServed, forwardToMetrics } from './forward-to-metrics.sender';
import { METRICS_INPUT } from './metrics-paths';

export const METRICS_SOURCE = Symbol('MetricsSource');

/** Hands pushes and remote writes to the built-in metrics source, which decides about methods, types and errors. There,
 *  `pushing/push.handler.ts` and `receiving/remote-write.handler.ts` answer them. */
@Controller()
export class MetricsInputController {
  constructor(@Inject(METRICS_SOURCE) private readonly metricsSource: MetricsSource | null) {}

  @All(METRICS_INPUT)
  @RouteFlags({ hasRawBody: true })
  write(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return forwardToMetrics(this.metricsSource, request, reply);
  }
}

/** What only the built-in metrics source can answer. */
@Controller()
export class MetricsSourceController {
  constructor(@Inject(API_PARTS) private readonly parts: ApiParts) {}

  /** Prometheus' federation, and the pushed metrics as in Pushgateway's API. */
  @Get(['federate', 'api/v1/metrics'])
  read(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return forwardIfServed(this.parts, request, reply);
  }

  /** Pushgateway's status. */
  @Get('api/v1/status')
  status(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return forwardToMetrics(this.parts.metricsSource, request, reply);
  }
}

/** What a Pushgateway answers, on the port for pushes. */
@Controller()
export class PushServerController {
  constructor(@Inject(METRICS_SOURCE) private readonly metricsSource: MetricsSource | null) {}

  @Get(['metrics', 'api/v1/metrics', 'api/v1/status', '-/healthy', '-/ready'])
  read(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return forwardToMetrics(this.metricsSource, request, reply);
  }
}
