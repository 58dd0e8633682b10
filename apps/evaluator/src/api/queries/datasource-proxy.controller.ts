import type { Readable } from 'node:stream';
import { Controller, Get, Post, Req, Res, UseFilters } from '@nestjs/common';
import { runInSlices } from '@tocsin/common/time/slices';
import { getHeader } from '@tocsin/http/client/http-result';
import { hideTargetSecrets, hideWarningSecretsInStream } from '@tocsin/http/client/reported-secrets';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { getRequestPath } from '@tocsin/http/server/error.filter';
import { encodeLabelName } from '@tocsin/http/server/path-segment';
import { MIB, RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { ServerRequest } from '../../datasource/datasource-servers.client';
import { DatasourceService } from '../../datasource/datasource.service';
import { closedSignal, JSON_HEADERS, PrometheusError } from '../../web/envelope.sender';
import { PrometheusErrorFilter } from '../../web/prometheus-api.decorator';
import { forwardToMetrics } from '../pushes/metrics-input.controller';
import { QueryOptions, requireQueries } from './query-options';

/** Queries that can be sent as a form, below `/api/v1/`. */
const READ_OR_FORM = ['query', 'query_range', 'query_exemplars', 'series', 'labels', 'format_query', 'parse_query'];

/** Source: Go `Request.ParseForm`, which reads the forms of Prometheus. */
const MAX_FORM_BYTES = 10 * MIB;

const toApiPaths = (...paths: readonly string[]): string[] => paths.map((path) => `api/v1/${path}`);

/** Longer than Prometheus' own query timeout of 2 minutes, so that its error is returned, ms. */
const QUERY_TIMEOUT_MS = 130_000;

/**
 * Proxies the datasource's query API, so that Grafana needs only one URL for both queries and rules.
 *
 * Requests to other servers are sent with the evaluator's credentials, and without headers of the client. Responses are
 * returned without headers of the datasource.
 */
@Controller()
@UseFilters(PrometheusErrorFilter)
export class DatasourceProxyController {
  constructor(
    private readonly datasource: DatasourceService,
    private readonly options: QueryOptions,
  ) {}

  @Get(toApiPaths(...READ_OR_FORM, 'label/:name/values', 'metadata'))
  @Requires('viewer')
  read(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return this.forward(request, reply);
  }

  /** Serves scrape status from the built-in metrics store, or from the remote datasource if the store is off. */
  @Get(toApiPaths('targets', 'targets/metadata', 'scrape_pools', 'status/tsdb'))
  @Requires('viewer')
  readScrapeStatus(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return this.datasource.metricsStore === null
      ? this.forward(request, reply)
      : this.forwardToMetricsStore(request, reply);
  }

  /** Prometheus' federation, and the pushed metrics as in Pushgateway's API. */
  @Get(['federate', 'api/v1/metrics'])
  @Requires('viewer')
  async forwardToMetricsStore(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    const { connection, metricsStore } = this.datasource;
    if (connection !== null) requireQueries(connection, this.options);
    return forwardToMetrics(metricsStore, request, reply, closedSignal(reply));
  }

  @Post(toApiPaths(...READ_OR_FORM))
  @Requires('viewer')
  @RouteFlags({ isReadOnly: true, maxBodyBytes: MAX_FORM_BYTES })
  form(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return this.forward(request, reply);
  }

  private async forward(request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const datasource = requireQueries(this.datasource.connection, this.options);
    if (datasource.kind === 'built-in') return this.forwardToMetricsStore(request, reply);
    const forwarded: ServerRequest = {
      method: request.method === 'POST' ? 'POST' : 'GET',
      path: pathAt(request),
      search: request.url.slice(getRequestPath(request).length + 1),
      ...(Buffer.isBuffer(request.body) && { body: request.body }),
      signal: closedSignal(reply),
      timeoutMs: QUERY_TIMEOUT_MS,
    };
    // Targets aren't streamed, because they must be parsed to hide their secrets.
    const isTargets = forwarded.path === '/api/v1/targets';
    const result = await (isTargets ? datasource.servers.request(forwarded) : datasource.servers.stream(forwarded));
    switch (result.kind) {
      case 'stream': {
        const type = getHeader(result, 'content-type') ?? 'application/json';
        const body = result.body.compose<Readable>(hideWarningSecretsInStream);
        return void reply.status(result.status).headers(JSON_HEADERS).header('Content-Type', type).send(body);
      }
      case 'success': {
        // A query also gets here if its body reports success although the HTTP status didn't.
        const body = isTargets ? await runInSlices(hideTargetSecrets(result.body)) : result.body;
        return void reply.status(200).headers(JSON_HEADERS).send(Buffer.from(body));
      }
      case 'rejected': {
        // The datasource rejected the evaluator's credentials. Passing that status on would make a browser prompt its
        // user for a password.
        if (result.status === 401 || result.status === 403) {
          throw new PrometheusError('unavailable', `the datasource rejects the evaluator: ${result.error.text}`);
        }
        return void reply.status(result.status).headers(JSON_HEADERS).send(Buffer.from(result.body));
      }
      case 'failed':
        throw new PrometheusError(result.why === 'stopped' ? 'canceled' : result.why, result.reason);
    }
  }
}

/** Builds the upstream path from the matched route, not from the client's URL, which could traverse to another path. */
function pathAt({ routeOptions: { url = '' }, params }: FastifyRequest): string {
  const { name = '' } = params as { name?: string };
  return url.slice(url.indexOf('/api/v1/')).replace(':name', () => encodeLabelName(name));
}
