import { All, Controller, Get, Req, Res, UseFilters } from '@nestjs/common';
import { getRequestPath } from '@tocsin/http/server/error.filter';
import { MIB, RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { MetricsStore } from '@tocsin/promql-engine/metrics-store';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { DatasourceService } from '../datasource/datasource.service';
import { PrometheusError } from '../web/envelope.sender';
import { METRICS_INPUT } from '../web/paths';
import { PrometheusErrorFilter } from '../web/prometheus-api.decorator';

/** The same limit applies to the decompressed body. Source: Prometheus, remote write. */
const MAX_METRICS_BYTES = 32 * MIB;

/**
 * Forwards pushes and remote writes to the built-in metrics store, which does all validation. See
 * `pushing/push.handler.ts` and `receiving/remote-write.handler.ts` there.
 */
@Controller()
@UseFilters(PrometheusErrorFilter)
export class MetricsInputController {
  constructor(private readonly datasource: DatasourceService) {}

  @All(METRICS_INPUT)
  @RouteFlags({ hasRawBody: true, maxBodyBytes: MAX_METRICS_BYTES })
  write(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return forwardToMetrics(this.datasource.metricsStore, request, reply);
  }

  /** Pushgateway's status. */
  @Get('api/v1/status')
  status(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return forwardToMetrics(this.datasource.metricsStore, request, reply);
  }
}

/** Serves the remaining Pushgateway endpoints on the push port, by forwarding them to the built-in metrics store. */
@Controller()
export class PushServerController {
  constructor(private readonly datasource: DatasourceService) {}

  @All(['metrics', 'api/v1/metrics', '-/healthy', '-/ready'])
  read(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return forwardToMetrics(this.datasource.metricsStore, request, reply);
  }
}

const IS_OFF = 'the built-in metrics store is off: set --metrics.source=always';

/**
 * Forwards a request to the built-in metrics store and sends its response. Throws a `PrometheusError` if the store is
 * off.
 */
export async function forwardToMetrics(
  metricsStore: MetricsStore | null,
  request: FastifyRequest,
  reply: FastifyReply,
  signal?: AbortSignal,
): Promise<void> {
  if (metricsStore === null) throw new PrometheusError('unavailable', IS_OFF);
  const path = getRequestPath(request);
  const { status, headers, body } = await metricsStore.handle(
    {
      method: request.method,
      path,
      search: request.url.slice(path.length + 1),
      headers: Object.fromEntries(Object.entries(request.headers).map(([name, value]) => [name, String(value)])),
      body: Buffer.isBuffer(request.body) ? withOwnMemory(request.body) : new Uint8Array(),
    },
    signal,
  );
  const bytes = typeof body === 'string' ? Buffer.from(body) : Buffer.from(body.buffer, body.byteOffset, body.length);
  void reply.status(status).headers(headers).send(bytes);
}

/**
 * Copies the bytes if they are a view of a larger buffer, such as Node's buffer pool. Passing a view to the worker
 * thread would copy the whole underlying buffer.
 */
function withOwnMemory(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes);
}
