import { pathOf } from '@tocsin/http/server/error.filter';
import type { MetricsSource } from '@tocsin/promql-engine/metrics-source';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { failure } from './envelope';
import { sendEnvelope } from './send-envelope.sender';

const IS_OFF = failure('unavailable', 'the built-in metrics source is off: set --metrics.source=always');

/** Hands a request to the built-in metrics source and sends its response. `signal`: for requests that may take long. */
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
