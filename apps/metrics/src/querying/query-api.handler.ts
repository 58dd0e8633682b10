import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { Clock } from '@tocsin/common/time/clock';
import { tryDecodeUriComponent } from '@tocsin/go/net/url';
import type { ApiRequest, ApiResponse } from '@tocsin/http/server/api-handler';
import { acceptsGzip } from '@tocsin/http/server/negotiation';
import { oneStep, type QueryRunner } from '../requests/query-runner.service';
import { createTextResponse, RequestParameters } from '../requests/requests';
import {
  type QueryResponse,
  badData,
  serializeResponse,
  type QueryFailure,
  type QueryJob,
  getResponseStatus,
} from './query-response';
import { metadata, queryExemplars, scrapePools, storeStatus, targetMetadata, targets } from './describe-metrics';
import { toFailure, instantQuery, rangeQuery } from './evaluate-request';
import { federate } from './federate';
import { findLabelNames, findLabelValues, findSeries } from './find-series';
import { BadData } from './parameter-values';
import type { QueryContext } from './query-context';
import { formatQuery, parseQuery } from './syntax-tree';

type Endpoint = (parameters: RequestParameters, context: QueryContext) => QueryResponse | QueryJob;

/** The endpoint handlers, keyed by their path under `/api/v1/`. */
const ENDPOINTS: Readonly<Record<string, Endpoint>> = {
  query: instantQuery,
  query_range: rangeQuery,
  query_exemplars: queryExemplars,
  series: findSeries,
  labels: findLabelNames,
  metadata,
  format_query: formatQuery,
  parse_query: parseQuery,
  'status/tsdb': storeStatus,
  targets,
  'targets/metadata': targetMetadata,
  scrape_pools: scrapePools,
};

const LABEL_VALUES = /^label\/([^/]+)\/values$/;

/** Responses below this size aren't compressed, because they already fit in a few packets. */
const MIN_GZIP_BYTES = 4_096;

const compress = promisify(gzip);

/** Prometheus's query API. */
export class QueryApiHandler {
  constructor(
    private readonly context: () => Omit<QueryContext, 'nowMs'>,
    private readonly runner: QueryRunner,
    private readonly clock: Clock,
  ) {}

  /** Handles a request. Resolves with null if the path is not part of the query API. */
  async handle(request: ApiRequest, signal: AbortSignal): Promise<ApiResponse | null> {
    if (request.path === '/federate') return this.federate(request, signal);
    const endpoint = findEndpoint(request.path);
    // Don't parse the parameters yet: this may be a large push, whose body `curl` labels as a form by default.
    if (endpoint === null) return null;
    const response = isMultipart(request)
      ? badData(NO_MULTIPART)
      : await this.run(() => endpoint(new RequestParameters(request), this.currentContext()), signal);
    return compressed(request, {
      status: getResponseStatus(response),
      headers: { 'Content-Type': 'application/json', 'Access-Control-Allow-Origin': '*' },
      body: serializeResponse(response),
    });
  }

  private async run(prepare: () => QueryResponse | QueryJob, signal: AbortSignal): Promise<QueryResponse> {
    const prepared = await this.parse(prepare, signal);
    if ('reason' in prepared) return toFailure(prepared);
    if (!('work' in prepared)) return prepared;
    const response =
      prepared.kind === 'query'
        ? await this.runner.run(prepared.work, prepared.timeoutMs ?? null, signal)
        : await this.runner.runSearch(prepared.work, signal);
    return 'reason' in response ? toFailure(response) : response;
  }

  /** Runs a parser under the same limits as other client work, because parsing can be slow, too. */
  private parse<Parsed>(parse: () => Parsed, signal: AbortSignal) {
    const work = oneStep(() => orBadData(parse));
    return this.runner.runSearch(work, signal);
  }

  private currentContext(): QueryContext {
    return { ...this.context(), nowMs: this.clock.nowMs() };
  }

  private async federate(request: ApiRequest, signal: AbortSignal): Promise<ApiResponse> {
    const prepare = () => federate(new RequestParameters(request), request.headers['accept'], this.currentContext());
    const prepared = await this.parse(prepare, signal);
    if (!prepared.ok) return createTextResponse(400, prepared.error);
    const text = await this.runner.runSearch(prepared.value, signal);
    if ('reason' in text) return createTextResponse(503, text.error);
    return compressed(request, {
      status: 200,
      headers: { 'Content-Type': 'text/plain; version=0.0.4; charset=utf-8' },
      body: Buffer.concat(text),
    });
  }
}

function orBadData<T>(read: () => T): T | QueryFailure {
  try {
    return read();
  } catch (error) {
    if (error instanceof BadData) return badData(error.message);
    throw error;
  }
}

const NO_MULTIPART =
  'multipart/form-data is not supported. Send parameters as application/x-www-form-urlencoded, with curl: --data-urlencode instead of -F';

function isMultipart({ headers }: ApiRequest): boolean {
  return /^multipart\/form-data\b/i.test(headers['content-type'] ?? '');
}

function findEndpoint(path: string): Endpoint | null {
  const name = path.replace(/^\/api\/v1\//, '').replace(/\/$/, '');
  const endpoint = Object.hasOwn(ENDPOINTS, name) ? ENDPOINTS[name] : undefined;
  if (endpoint !== undefined) return endpoint;
  const [, label] = LABEL_VALUES.exec(name) ?? [];
  if (label === undefined) return null;
  return (parameters, context) => findLabelValues(tryDecodeUriComponent(label), parameters, context);
}

async function compressed(
  { headers }: ApiRequest,
  response: ApiResponse & { readonly body: Uint8Array },
): Promise<ApiResponse> {
  if (response.body.length < MIN_GZIP_BYTES || !acceptsGzip(headers['accept-encoding'])) return response;
  const body = await compress(response.body, { level: 1 });
  return { ...response, headers: { ...response.headers, 'Content-Encoding': 'gzip' }, body };
}
