import type { FastifyInstance } from 'fastify';
import createRouter, { type HTTPMethod } from 'find-my-way';
import { getRequestPath } from '../error.filter';
import type { RouteSettings } from '../route-flags.controller';
import type { Credentials } from './permission';

/** The options that decide which route a request reaches. Fastify and `RouteCredentials` must use the same ones. */
export const ROUTER_OPTIONS = { ignoreTrailingSlash: true, maxParamLength: 1000 } as const;

/** A path without escapes, empty segments, dot segments, or a trailing slash. */
const PLAIN_PATH = /^(?:\/[\w-][\w.-]*)+$/;

/**
 * Tells which credentials the route of a request has declared, before Fastify sees the request.
 *
 * A Fastify hook would be too late, because Fastify responds to malformed paths and unknown methods without running
 * hooks. Fastify's `findRoute` hides a route's settings, so this class adds each route to a second instance of
 * Fastify's router.
 */
export class RouteCredentials {
  private readonly router = createRouter(ROUTER_OPTIONS);

  /** Create it before any route is added. */
  constructor(
    fastify: FastifyInstance,
    private readonly routePrefix: string,
  ) {
    fastify.addHook('onRoute', ({ method, url, config }) => {
      const { credentials = 'user' } = (config ?? {}) as RouteSettings;
      this.router.on(method as HTTPMethod | HTTPMethod[], url, () => undefined, credentials);
    });
  }

  /**
   * Returns `user` if no route matches. A route that needs no password does need one under an unusual spelling, such as
   * `/a/..%2Fx`, which a proxy might take for a different path.
   */
  find(method: string, url: string): Credentials {
    const declared = (this.router.find(method as HTTPMethod, url)?.store ?? 'user') as Credentials;
    if (declared !== 'nothing') return declared;
    const path = getRequestPath({ url });
    const isPlain = path.startsWith(this.routePrefix) && PLAIN_PATH.test(path.slice(this.routePrefix.length));
    return isPlain ? 'nothing' : 'user';
  }
}
