import { pathOf } from '@tocsin/http/server/error.filter';
import type { MetricsSource } from '@tocsin/promql-engine/metrics-source';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { ApiParts } from './api-parts';
import { failure, QUERIES_DISABLED } from './envelope';
import { sendEnvelope } from './send-envelope.sender';

const IS_OFF = failure('unavailable', 'the built-in metrics source is off: set --metrics.source=always');

/** As `forwardToMetrics`, for a request that may take long: it is canceled when the client closes the connection. */
export function forwardQuery(
  metricsSource: MetricsSource | null,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<void> {
  return forwardToMetrics(metricsSource, request, reply, closedSignal(reply));
}

/** As `forwardQuery`, unless queries are disabled. */
export async function forwardIfServed(
  { metricsSource, datasource }: Pick<ApiParts, 'metricsSource' | 'datasource'>,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<void> {
  if (datasource?.servesQueries === false) return sendEnvelope(reply, QUERIES_DISABLED);
  return forwardQuery(metricsSource, request, reply);
}

/** Hands a request to the built-in metrics source and sends its response. */
export async function forwardToMetrics(
  metricsSource: MetricsSource | null,
  request: FastifyRequest,
  reply: FastifyReply,
  signal?: AbortSignal,
): Promise<void> {
  if (metricsSource === null) return sendEnvelope(reply, IS_OFF);
  const path = pathOf(request);
  const { status, headers, body } = await metricsSource.handle(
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

/** Small buffers share their memory with others. Copying such a buffer to the thread would copy all of that memory. */
function withOwnMemory(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes);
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
