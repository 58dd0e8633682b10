import { createGzip, type Gzip } from 'node:zlib';
import type { PrometheusErrorType, PrometheusResponse } from '@tocsin/api/rules';
import { PROMETHEUS_STATUSES } from '@tocsin/http/server/api-handler';
import { acceptsGzip } from '@tocsin/http/server/negotiation';
import type { FastifyReply } from 'fastify';

/** An error response of Prometheus' HTTP API. Its type determines the status code. */
export class PrometheusError extends Error {
  constructor(
    readonly type: PrometheusErrorType,
    message: string,
  ) {
    super(message);
  }
}

/** Smaller responses are not compressed, because they fit into one or two packets. */
const MIN_GZIP_BYTES = 4_096;

/** Browsers may read the responses from any origin, as with Prometheus. */
export const JSON_HEADERS = { 'Content-Type': 'application/json', 'Access-Control-Allow-Origin': '*' };

/**
 * Sets the headers of a Prometheus API response, and returns its body, gzipped if it is large. The body is never a
 * string, because Fastify would then add a charset to the content type.
 */
export function encodeEnvelope(reply: FastifyReply, envelope: PrometheusResponse<unknown>): Buffer | Gzip {
  const body = Buffer.from(JSON.stringify(envelope));
  void reply.headers(JSON_HEADERS);
  if (body.length < MIN_GZIP_BYTES || !acceptsGzip(reply.request.headers['accept-encoding'])) return body;
  void reply.header('Content-Encoding', 'gzip');
  return createGzip({ level: 1 }).end(body);
}

export function sendError(reply: FastifyReply, { type, message }: PrometheusError): void {
  const body = encodeEnvelope(reply, { status: 'error', errorType: type, error: message });
  void reply.status(PROMETHEUS_STATUSES[type]).send(body);
}

/** Returns a signal that is aborted if the client closes the connection before it has the whole response. */
export function closedSignal({ raw }: FastifyReply): AbortSignal {
  const closed = new AbortController();
  raw.once('close', () => {
    // Don't abort after a complete response: aborting creates an error object, which adds about 5% to response times.
    if (!raw.writableFinished) closed.abort();
  });
  return closed.signal;
}
