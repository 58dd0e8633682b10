// The checks that a request passes before it reaches a controller: host, origin, role, path, and readiness.
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { AccessGate } from './access/access-gate';
import { getIdentity } from './access/request-identity.service';
import { cleanPath, type ErrorStyle, isJsonApiRequest, getRequestPath } from './error.filter';
import type { HttpServerOptions } from './http-server-options';
import { badRequest, ProblemError } from './http.errors';
import type { JsonBody } from './json-body';
import { acceptsJson } from './negotiation';
import { corsHeaders, isFromOtherOrigin, matchesOrigin, mayBeRebound, type CorsAccess } from './other-origin';
import { readShortBody } from './request-bodies.loader';
import { DEFAULT_MAX_BODY_BYTES, getRouteFlags, type RouteSettings } from './route-flags.controller';

/** Rejects every request that may change something. A new route is therefore rejected unless it says otherwise. */
export function rejectChanges(fastify: FastifyInstance, message: string): void {
  fastify.addHook('onRequest', async (request) => {
    const { isReadOnly, changesOnlyServer } = getRouteFlags(request);
    const isAllowed = isRead(request) || request.method === 'OPTIONS' || isReadOnly || changesOnlyServer;
    if (!isAllowed) throw badRequest(message);
  });
}

export function addHooks(
  fastify: FastifyInstance,
  style: ErrorStyle,
  gate: AccessGate | null,
  {
    observe,
    rejections,
    unavailableBecause,
    allowedOrigins = () => [],
    allowsCors = () => false,
    hosts = null,
    checksHostOfReads = false,
  }: HttpServerOptions,
): void {
  const getCorsAccess = (request: FastifyRequest): CorsAccess => {
    const { origin = '' } = request.headers;
    if (matchesOrigin(origin, allowedOrigins())) return 'with credentials';
    // Browsers add a person's session cookie, Tocsin's or a proxy's, to simple requests without asking, and such an
    // origin must not use it.
    if (origin === '' || getIdentity(request.raw).person !== null) return 'none';
    return isJsonApiRequest(request, style) && allowsCors(origin) ? 'without credentials' : 'none';
  };
  fastify.addHook('onRoute', (route) => {
    const { maxBodyBytes = DEFAULT_MAX_BODY_BYTES, permission } = (route.config ?? {}) as RouteSettings;
    if (permission === undefined) {
      throw new Error(`the route ${String(route.method)} ${route.url} declares no role: add @Requires or @Open`);
    }
    route.bodyLimit = maxBodyBytes;
  });
  fastify.addHook('onRequest', async (request, reply) => {
    // The router ignores everything after a `#`, but a handler that forwards the request might treat it as part of the
    // path.
    if (request.url.includes('#')) throw badRequest('the request target contains a #');
    const { method, headers: sent } = request;
    const { isReadOnly, rejectsOtherOrigins, allowsOtherOrigins, credentials } = getRouteFlags(request);
    const isHarmless = isRead(request) || method === 'OPTIONS' || (isReadOnly && !rejectsOtherOrigins);
    const isOpenToAll = isHarmless || allowsOtherOrigins;
    const needsKnownHost = checksHostOfReads && (isRead(request) || isReadOnly) && credentials !== 'nothing';
    if (needsKnownHost && request.protocol === 'http' && mayBeRebound(sent, allowedOrigins, hosts)) {
      throw new ProblemError({ kind: 'unknown-host' });
    }
    const access = getCorsAccess(request);
    if (!isOpenToAll && access === 'none' && isFromOtherOrigin(method, sent, allowedOrigins, hosts)) {
      throw new ProblemError({ kind: 'other-origin' });
    }
    if (isJsonApiRequest(request, style)) {
      const { isPreflight, headers } = corsHeaders(method, sent, access);
      void reply.headers(headers);
      if (isPreflight) return reply.status(204).send();
      void reply.header('Cache-Control', 'no-store');
    } else if (style.routePrefix !== '' && isRead(request) && getRequestPath(request) === '/') {
      return reply.redirect(style.routePrefix, 302);
    }
    gate?.authorize(request, reply);
    const cleaned = request.is404 ? cleanPath(getRequestPath(request)) : null;
    if (cleaned !== null) return reply.redirect(cleaned + request.url.slice(getRequestPath(request).length), 307);
    if (request.is404) {
      if (rejections?.watches(method, getRequestPath(request))) request.body = await readShortBody(request.raw);
      throw new ProblemError({ kind: 'no-route' });
    }
    const needsState = isJsonApiRequest(request, style) || getRouteFlags(request).needsState;
    const reason = needsState ? unavailableBecause?.() : null;
    if (reason) throw new ProblemError({ kind: 'unavailable', message: reason });
    return undefined;
  });
  fastify.addHook('preValidation', async (request) => {
    // go-openapi ignores `Accept` if there is a body.
    if (isJsonApiRequest(request, style) && !hasBody(request.body) && !acceptsJson(request.headers.accept))
      throw new ProblemError({ kind: 'not-acceptable' });
  });
  if (observe === undefined) return;
  fastify.addHook('onResponse', async (request, reply) => {
    const handler = request.is404 ? '' : (request.routeOptions.url ?? '').slice(style.routePrefix.length);
    observe({
      handler,
      method: request.method,
      status: reply.statusCode,
      durationMs: reply.elapsedTime,
      responseBytes: bodyBytes(reply),
    });
  });
}

function hasBody(body: unknown): boolean {
  return body != null && (body as Partial<JsonBody>).kind !== 'empty';
}

function isRead({ method }: FastifyRequest): boolean {
  return method === 'GET' || method === 'HEAD';
}

function bodyBytes(reply: FastifyReply): number {
  return reply.request.method === 'HEAD' ? 0 : Number(reply.getHeader('content-length') ?? 0);
}
