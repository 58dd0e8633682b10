import type { IncomingMessage } from 'node:http';
import { SIGN_IN_HEADER } from '@tocsin/api/access';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { getRequestPath } from '../error.filter';
import { ProblemError } from '../http.errors';
import { getClientAddress } from '../rejected-request';
import { onRequestEnd } from '../request-end';
import { getRouteFlags } from '../route-flags.controller';
import type { Admission, WebAccessControl } from '../web-access-control';
import type { AccessFile, PasswordResult } from './access-file.loader';
import { type Identity, UNIDENTIFIED } from './identity';
import { describeMissingRole, isPermitted, type Permission } from './permission';
import { getIdentity, setIdentity } from './request-identity.service';

/** How often a stream checks whether its session has expired or its password has been removed. */
const RECHECK_INTERVAL_MS = 5_000;

/** What `admit` found out about a request's credentials, for `authorize`. */
interface CredentialCheck {
  readonly password: PasswordResult;
  /** Why the credentials were rejected or ignored, or null. */
  readonly problem: string | null;
}

/**
 * Applies an access file to the requests of one server, in two steps that both come before the body is read. `admit`
 * finds out who sent a request. `authorize` then compares their roles with those of the route that the router has
 * chosen, so no spelling of a path can lead to a route and evade its role.
 */
export class AccessGate {
  private readonly checksByRequest = new WeakMap<IncomingMessage, CredentialCheck>();

  constructor(
    private readonly access: AccessFile,
    private readonly guard: WebAccessControl | null,
  ) {}

  /** Notes who sent a request, and calls `proceed` unless `--web.config.file` has responded with an error. */
  admit(admission: Admission): void {
    const { request, response, needs } = admission;
    const { access, guard } = this;
    if (guard !== null && !guard.prepareResponse(response)) return;
    if (needs === 'nothing') {
      setIdentity(request, UNIDENTIFIED);
      return admission.proceed(true);
    }
    if (!guard?.hasUsers || !access.mayHavePassword(request)) return this.identify(admission, 'not checked');
    guard.checkPassword(admission, (user) => this.identify(admission, user === null ? 'wrong' : { user: user.name }));
  }

  /**
   * Throws a 401 or 403 unless the client may call the route, and a 503 if its session can't be checked yet. Call it in
   * Fastify's `onRequest` hook.
   */
  authorize(request: FastifyRequest, reply: FastifyReply): void {
    const check = this.checksByRequest.get(request.raw);
    const identity = getIdentity(request.raw);
    // An unknown path has no role to check. Anyone who has a role gets the 404, even an anonymous sender.
    if (request.is404 && identity.roles.length > 0) return;
    const { permission: declared = { kind: 'identified' }, isStream } = getRouteFlags(request);
    const permission = typeof declared === 'function' ? declared(request.method, getRequestPath(request)) : declared;
    // A 401 would send the browser through the provider's login again and again.
    const reason = identity.via === 'openid' && permission.kind !== 'open' && this.access.sessionsUnavailableBecause();
    if (reason) throw new ProblemError({ kind: 'unavailable', message: reason });
    if (isPermitted(identity, permission)) {
      if (isStream && check !== undefined) this.closeWhenRevoked(request, reply, permission, check.password);
      return;
    }
    const problem = check?.problem ?? null;
    if (identity.via === 'anonymous') this.challenge(request.raw, reply, problem);
    throw toAccessError(identity, permission, problem);
  }

  private identify(admission: Admission, password: PasswordResult): void {
    const { request } = admission;
    const { identity, problem } = this.access.authenticate(request, password);
    setIdentity(request, identity);
    this.checksByRequest.set(request, { password, problem });
    const isStranger = identity.roles.length === 0;
    if (this.guard === null || this.guard.takeFromRateLimit(admission, isStranger)) admission.proceed(isStranger);
  }

  /** Tells the client how to sign in, and logs why its credentials were rejected. */
  private challenge(request: IncomingMessage, reply: FastifyReply, problem: string | null): void {
    const { provider, rejectedLogins } = this.access;
    if (problem !== null) rejectedLogins.report(getClientAddress(request), problem);
    if (provider !== null) void reply.header(SIGN_IN_HEADER, provider);
    // `Basic` makes a browser ask for a password, which would get in the way of the provider's login.
    void reply.header('WWW-Authenticate', provider === null && this.guard?.hasUsers ? 'Basic' : 'Bearer');
  }

  /** Closes an event stream as soon as its client loses the permission. */
  private closeWhenRevoked(
    { raw: request }: FastifyRequest,
    { raw: response }: FastifyReply,
    permission: Permission,
    password: PasswordResult,
  ): void {
    const { access, guard } = this;
    const recheck = (): void => {
      const hasLostPassword = typeof password === 'object' && !guard?.isPasswordStillValid(request);
      const { identity } = access.authenticate(request, hasLostPassword ? 'wrong' : password);
      if (!isPermitted(identity, permission)) response.destroy();
    };
    const onTimer = (): void => {
      timer = access.clock.setTimer(RECHECK_INTERVAL_MS, onTimer);
      recheck();
    };
    let timer = access.clock.setTimer(RECHECK_INTERVAL_MS, onTimer);
    const stopListening = access.onChange(recheck);
    onRequestEnd(request, response, () => {
      timer.cancel();
      stopListening();
    });
  }
}

/** Returns the error for someone who lacks a permission: 401 without a login, and otherwise 403. */
export function toAccessError(identity: Identity, permission: Permission, problem: string | null = null): ProblemError {
  if (identity.via !== 'anonymous' && permission.kind === 'role') {
    return new ProblemError({ kind: 'status', status: 403, message: describeMissingRole(identity, permission) });
  }
  const message = `Unauthorized: ${problem ?? 'sign in, or send a token or a password'}`;
  return new ProblemError({ kind: 'status', status: 401, message });
}
