import { All, Controller, Get, Req, Res, UseFilters } from '@nestjs/common';
import { mapValues } from '@tocsin/common/records';
import {
  AcceptsPasswordAsToken,
  Caller,
  OpenWithoutPassword,
  Permit,
  Requires,
} from '@tocsin/http/server/access/access.decorator';
import { AuditLog } from '@tocsin/http/server/access/audit-log';
import type { Identity } from '@tocsin/http/server/access/identity';
import type { ApiResponse } from '@tocsin/http/server/api-handler';
import { getRequestPath } from '@tocsin/http/server/error.filter';
import { MIB, RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { MetricsStore } from '@tocsin/promql-engine/metrics-store';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { DatasourceService } from '../../datasource/datasource.service';
import { PrometheusError } from '../../web/envelope.sender';
import { PrometheusErrorFilter } from '../../web/prometheus-api.decorator';
import { findPushPermission, isWipePath } from './push-permission';

/** The OTLP paths for metrics: the default, and those of Prometheus, Mimir, and VictoriaMetrics. */
const OTLP = ['v1/metrics', 'api/v1/otlp/v1/metrics', 'otlp/v1/metrics', 'opentelemetry/v1/metrics'];

/**
 * The paths that accept pushes and remote writes, as used by Pushgateway, Prometheus, Cortex, Mimir, and hosted
 * services, and the paths that reject OTLP.
 */
const METRICS_INPUT = [
  'metrics/*',
  'api/v2/metrics/*',
  'api/v1/pushgateway/*',
  'prometheus/*',
  'api/v1/admin/wipe',
  'api/v1/write',
  'api/v1/prom/write',
  'api/v1/push',
  ...OTLP,
];

/** The same limit applies to the decompressed body. Source: Prometheus, remote write. */
const MAX_METRICS_BYTES = 32 * MIB;

const NO_OTLP: ApiResponse = {
  status: 404,
  headers: { 'content-type': 'text/plain; charset=utf-8' },
  body:
    'OTLP is not supported; send metrics by Prometheus remote write to /api/v1/write, for example through the ' +
    'OpenTelemetry Collector, or send OTLP to a Prometheus and set that as --datasource.url\n',
};

/**
 * Forwards pushes and remote writes to the built-in metrics store, which does all validation. See
 * `pushing/push.handler.ts` and `receiving/remote-write.handler.ts` there.
 */
@Controller()
@UseFilters(PrometheusErrorFilter)
export class MetricsInputController {
  constructor(
    private readonly datasource: DatasourceService,
    private readonly audit: AuditLog,
  ) {}

  @All(METRICS_INPUT)
  @Permit(findPushPermission)
  @AcceptsPasswordAsToken()
  @RouteFlags({ hasRawBody: true, maxBodyBytes: MAX_METRICS_BYTES })
  async write(@Caller() caller: Identity, @Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    if (OTLP.includes(getRequestPath(request).slice(1))) return sendResponse(reply, NO_OTLP);
    const response = await askMetricsStore(this.datasource.metricsStore, request);
    if (response.status === 202 && isWipePath(getRequestPath(request))) {
      await this.audit.record(caller, { action: 'wipe', summary: 'deleted all pushed metrics' });
    }
    sendResponse(reply, response);
  }

  /** Pushgateway's status. */
  @Get('api/v1/status')
  @Requires('viewer')
  status(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return forwardToMetrics(this.datasource.metricsStore, request, reply);
  }
}

/** Serves the remaining Pushgateway endpoints on the push port, by forwarding them to the built-in metrics store. */
@Controller()
export class PushServerController {
  constructor(private readonly datasource: DatasourceService) {}

  @All(['metrics', 'api/v1/metrics'])
  @Permit(findPushPermission)
  read(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return forwardToMetrics(this.datasource.metricsStore, request, reply);
  }

  /** Forwards the route's path instead of the request's, so that no spelling can reach anything but a probe. */
  @All(['-/healthy', '-/ready'])
  @OpenWithoutPassword()
  async probe(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    const { method, routeOptions } = request;
    const probe = { method, url: routeOptions.url ?? '', headers: {}, body: null };
    sendResponse(reply, await askMetricsStore(this.datasource.metricsStore, probe));
  }
}

const IS_OFF = 'the built-in metrics store is off: set --metrics.store=always';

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
  sendResponse(reply, await askMetricsStore(metricsStore, request, signal));
}

async function askMetricsStore(
  metricsStore: MetricsStore | null,
  request: Pick<FastifyRequest, 'method' | 'url' | 'headers' | 'body'>,
  signal?: AbortSignal,
): Promise<ApiResponse> {
  if (metricsStore === null) throw new PrometheusError('unavailable', IS_OFF);
  const path = getRequestPath(request);
  return metricsStore.handle(
    {
      method: request.method,
      path,
      search: request.url.slice(path.length + 1),
      headers: mapValues(request.headers, String),
      body: Buffer.isBuffer(request.body) ? withOwnMemory(request.body) : new Uint8Array(),
    },
    signal,
  );
}

function sendResponse(reply: FastifyReply, { status, headers, body }: ApiResponse): void {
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
