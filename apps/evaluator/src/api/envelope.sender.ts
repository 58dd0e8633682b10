import { createGzip } from 'node:zlib';
import type { PrometheusErrorType, PrometheusResponse } from '@tocsin/api/rules';
import { PROMETHEUS_STATUSES } from '@tocsin/http/server/api-handler';
import { acceptsGzip } from '@tocsin/http/server/negotiation';
import type { FastifyReply } from 'fastify';

/** The response format of Prometheus' HTTP API. */
export type Envelope = PrometheusResponse<unknown>;

export function success(data: unknown): Envelope {
  return { status: 'success', data };
}

export function badData(error: string): Envelope {
  return failure('bad_data', error);
}

export function failure(errorType: PrometheusErrorType, error: string): Envelope {
  return { status: 'error', errorType, error };
}

export const NO_DATASOURCE = failure('unavailable', 'no datasource configured: set --datasource.url');
export const QUERIES_DISABLED = failure('not_found', 'queries are disabled by --datasource.serve-queries');

/** Smaller responses are not compressed, because they fit into one or two packets. */
const MIN_GZIP_BYTES = 4_096;

/** Pages of any origin can read the responses, as with Prometheus. */
export const JSON_HEADERS = { 'Content-Type': 'application/json', 'Access-Control-Allow-Origin': '*' };

/** Sends the body as bytes, because Fastify adds a charset to the content type of strings. */
export function sendEnvelope(reply: FastifyReply, envelope: Envelope): void {
  const body = Buffer.from(JSON.stringify(envelope));
  void reply
    .status(envelope.status === 'success' ? 200 : PROMETHEUS_STATUSES[envelope.errorType])
    .headers(JSON_HEADERS);
  if (body.length < MIN_GZIP_BYTES || !acceptsGzip(reply.request.headers['accept-encoding'])) {
    return void reply.send(body);
  }
  const gzip = createGzip({ level: 1 });
  gzip.end(body);
  void reply.header('Content-Encoding', 'gzip').send(gzip);
}

/** Aborted if the client closes the connection before it has the whole response. */
export function closedSignal({ raw }: FastifyReply): AbortSignal {
  const closed = new AbortController();
  raw.once('close', () => {
    // Creating the error of an abort for each response would take a twentieth of the time.
    if (!raw.writableFinished) closed.abort();
  });
  return closed.signal;
}
