import type { IncomingMessage } from 'node:http';
import type { FastifyInstance } from 'fastify';
import { ProblemError } from './http.errors';
import { onRequestEnd } from './request-end';
import { getRouteFlags } from './route-flags.controller';

/** How long a client may stop reading a response that counts toward the limit of GET requests. */
const STALLED_READ_MS = 15_000;

/** The requests that were admitted without a password, on a server that has users. */
export const anonymousRequests = new WeakSet<IncomingMessage>();

/** Limit for concurrent GET requests. Source: Alertmanager, `--web.get-concurrency`. */
export interface GetLimit {
  readonly max: number;
  /** Overrides `STALLED_READ_MS` in tests. */
  readonly stalledReadMs?: number;
  readonly inFlightChanged: (inFlight: number) => void;
  readonly refused: () => void;
}

/**
 * Limits GET requests, even for unknown paths. Anonymous requests don't count, so that they cannot lock out the users.
 */
export function limitGets(fastify: FastifyInstance, limit: GetLimit): void {
  const { max, inFlightChanged, refused, stalledReadMs = STALLED_READ_MS } = limit;
  let inFlight = 0;
  fastify.addHook('onRequest', async (request, reply) => {
    if (request.method !== 'GET' || getRouteFlags(request).isUnlimited || anonymousRequests.has(request.raw)) return;
    if (inFlight >= max) {
      refused();
      const message = `Limit of concurrent GET requests reached (${max}), try again later.\n`;
      throw new ProblemError({ kind: 'overloaded', message });
    }
    inFlightChanged(++inFlight);
    onRequestEnd(request.raw, reply.raw, () => inFlightChanged(--inFlight));
    // Disconnect a client that has stopped reading. Ignore the timeout if a slow handler just hasn't responded yet.
    reply.raw.setTimeout(stalledReadMs, () => {
      if (reply.raw.headersSent) reply.raw.destroy();
    });
  });
}
