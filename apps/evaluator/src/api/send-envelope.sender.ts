import { createGzip } from 'node:zlib';
import { acceptsGzip } from '@tocsin/http/server/negotiation';
import type { FastifyReply } from 'fastify';
import { type Envelope, statusOf } from './envelope';

/** Smaller responses are not compressed, because they fit into one or two packets. */
const MIN_GZIP_BYTES = 4_096;

/** Sends the body as bytes, because Fastify adds a charset to the content type of strings. Pages of any origin can read
 *  it, as with Prometheus. */
export function sendEnvelope(reply: FastifyReply, envelope: Envelope): void {
  const headers = { 'Content-Type': 'application/json', 'Access-Control-Allow-Origin': '*' };
  const body = Buffer.from(JSON.stringify(envelope));
  void reply.status(statusOf(envelope)).headers(headers);
  if (body.length < MIN_GZIP_BYTES || !acceptsGzip(reply.request.headers['accept-encoding'])) {
    return void reply.send(body);
  }
  const gzip = createGzip({ level: 1 });
  gzip.end(body);
  void reply.header('Content-Encoding', 'gzip').send(gzip);
}
