import type { IncomingMessage } from 'node:http';
import { addOrDelete } from '@tocsin/common/collections';
import type { FastifyInstance } from 'fastify';
import { ProblemError } from './http.errors';
import { onRequestEnd } from './request-end';
import { getRouteFlags } from './route-flags.controller';

/** How long a client may stop reading a response that counts toward the limit of GET requests. */
const STALLED_READ_MS = 15_000;

/** How many requests may run or wait on a route with `hasOwnLimit`. */
const MAX_PER_ROUTE = 64;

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
  const inFlightByRoute = new Map<string, number>();
  // Each of these throws at its limit, and otherwise returns the function that frees the slot.
  const takeSharedSlot = (): (() => void) => {
    if (inFlight >= max) {
      refused();
      throw toOverloadError(max);
    }
    inFlightChanged(++inFlight);
    return () => inFlightChanged(--inFlight);
  };
  const takeOwnSlot = (route = ''): (() => void) => {
    if ((inFlightByRoute.get(route) ?? 0) >= MAX_PER_ROUTE) throw toOverloadError(MAX_PER_ROUTE);
    addOrDelete(inFlightByRoute, route, 1);
    return () => addOrDelete(inFlightByRoute, route, -1);
  };
  fastify.addHook('onRequest', async (request, reply) => {
    const { isUnlimited, hasOwnLimit } = getRouteFlags(request);
    if (request.method !== 'GET' || isUnlimited || anonymousRequests.has(request.raw)) return;
    onRequestEnd(request.raw, reply.raw, hasOwnLimit ? takeOwnSlot(request.routeOptions.url) : takeSharedSlot());
    // Disconnect a client that has stopped reading. Ignore the timeout if a slow handler just hasn't responded yet.
    reply.raw.setTimeout(stalledReadMs, () => {
      if (reply.raw.headersSent) reply.raw.destroy();
    });
  });
}

function toOverloadError(max: number): ProblemError {
  const message = `Limit of concurrent GET requests reached (${max}), try again later.\n`;
  return new ProblemError({ kind: 'overloaded', message });
}
