import { posix } from 'node:path';
import { type ArgumentsHost, Catch, type ExceptionFilter, HttpException } from '@nestjs/common';
import { tookEffect } from '@tocsin/common/errors/disk.errors';
import { describeRedisProblem } from '@tocsin/common/errors/redis-unreachable';
import { InvalidQueryError } from '@tocsin/common/errors/app-error';
import { type Log, describeError } from '@tocsin/common/log/log';
import { quote } from '@tocsin/go/text/quote';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { type Problem, ProblemError } from './http.errors';
import { typeRefusal } from './negotiation';
import { getClientAddress, readJsonValue, type RejectionWatcher } from './rejected-request';

export interface ErrorStyle {
  /** Path prefix of all routes. Errors do not contain it. */
  readonly routePrefix: string;
  /** Errors below this path are JSON as in go-openapi, others are plain text. Null: all are plain text. */
  readonly jsonBase: string | null;
  /** Time limit of a request in Go's format; '' for none. */
  readonly timeout: string;
}

/** `failed`: an unexpected error. Clients do not see its reason, which may contain secrets. */
type RejectionReason = Problem | { kind: 'failed' };

/** Turns all errors into responses. Source: Alertmanager's API, and Go's `net/http` for other paths. */
@Catch()
export class ErrorFilter implements ExceptionFilter {
  constructor(
    private readonly style: ErrorStyle,
    private readonly log: Log,
    private readonly rejections: RejectionWatcher | null = null,
  ) {}

  catch(error: unknown, host: ArgumentsHost): void {
    const request = host.switchToHttp().getRequest<FastifyRequest>();
    const reply = host.switchToHttp().getResponse<FastifyReply>();
    const refusal = this.refusalOf(error, request);
    if (refusal.kind === 'failed') {
      this.log.error('Request failed', { method: request.method, path: pathOf(request), err: describeError(error) });
    }
    this.reportRejection(refusal, request);
    // The response may have been sent already, for example at the time limit.
    if (reply.raw.writableEnded) return;
    if (refusal.kind === 'too-soon') void reply.header('Retry-After', Math.max(1, Math.ceil(refusal.againMs / 1000)));
    // Closing the connection shows the client that the response is incomplete.
    if (reply.raw.headersSent) return void reply.raw.destroy();
    const isJson = refusal.kind !== 'overloaded' && isBelow(request, this.style);
    if (refusal.kind === 'no-route')
      return isJson ? this.noRouteJson(request, reply) : this.noRouteText(request, reply);
    if (refusal.kind === 'bad-request-json') return sendJson(reply, refusal.body, 400);
    const [status, message, code] = answerOf(refusal);
    if (!isJson) sendText(reply, message, status);
    else if (code !== undefined) sendFramework(reply, status, code, message);
    else if (refusal.kind === 'no-such-thing') void reply.status(status).send();
    else sendJson(reply, message, status);
  }

  private reportRejection(refusal: RejectionReason, request: FastifyRequest): void {
    const path = pathOf(request);
    if (!this.rejections?.watches(request.method, path)) return;
    const [status, reason] = refusal.kind === 'no-route' ? describeMissingRoute(request) : answerOf(refusal);
    if (status >= 500) return;
    const address = getClientAddress(request.raw);
    this.rejections.report({ path, address, status, reason, body: readJsonValue(request.body) });
  }

  private refusalOf(error: unknown, request: FastifyRequest): RejectionReason {
    if (error instanceof ProblemError) return error.problem;
    if (error instanceof InvalidQueryError) return { kind: 'bad-request', message: error.message };
    // The state is temporarily unavailable, which its store has already logged.
    const unavailable = describeRedisProblem(error) ?? (tookEffect(error) ? error.message : null);
    if (unavailable !== null) return { kind: 'unavailable', message: unavailable };
    if (isTimeout(error))
      return { kind: 'overloaded', message: `Exceeded configured timeout of ${this.style.timeout}.` };
    // The client has disconnected before the end of the body.
    if (request.raw.destroyed && !request.raw.complete)
      return { kind: 'bad-request', message: 'the body is incomplete' };
    if (!(error instanceof HttpException)) return { kind: 'failed' };
    // Either the framework rejected the request before it reached a handler, or a guard, pipe, or handler threw.
    const status = error.getStatus();
    if (status === 404 && request.is404) return { kind: 'no-route' };
    if (status === 413) return { kind: 'body-too-large', limitBytes: request.routeOptions.bodyLimit };
    if (status === 415) return typeRefusal(request.headers['content-type']);
    return status < 500 || status === 503 ? { kind: 'status', status, message: error.message } : { kind: 'failed' };
  }

  private noRouteJson(request: FastifyRequest, reply: FastifyReply): void {
    const path = pathOf(request);
    const methods = methodsOf(request);
    if (methods.length === 0) {
      return sendFramework(reply, 404, 404, `path ${path.slice(this.style.routePrefix.length)} was not found`);
    }
    const allow = methods.join(',');
    void reply.header('Allow', allow);
    sendFramework(reply, 405, 405, `method ${request.method} is not allowed, but [${allow}] are`);
  }

  private noRouteText(request: FastifyRequest, reply: FastifyReply): void {
    const methods = methodsOf(request);
    if (methods.length === 0) return sendText(reply, '404 page not found', 404);
    void reply.header('Allow', [...methods, 'OPTIONS'].sort().join(', '));
    if (request.method === 'OPTIONS') void reply.send();
    else sendText(reply, 'Method Not Allowed', 405);
  }
}

/** `code`: of errors of go-openapi itself, which are sent as `{"code","message"}`. Other errors are JSON strings. */
function answerOf(
  refusal: Exclude<RejectionReason, { kind: 'no-route' }>,
): [status: number, message: string, code?: number] {
  switch (refusal.kind) {
    case 'bad-request':
      return [400, refusal.message];
    case 'bad-request-json':
      return [400, JSON.stringify(refusal.body)];
    case 'status':
      return [refusal.status, refusal.message];
    case 'not-found':
      return [404, refusal.message];
    case 'too-soon':
      return [429, refusal.message];
    case 'inexpressible':
      return [500, refusal.message];
    case 'unavailable':
    case 'overloaded':
      return [503, refusal.message];
    case 'unreadable-body':
      return [400, `parsing ${refusal.name} body from "" failed, because ${refusal.reason}`, 400];
    case 'unreadable-type':
      return [400, `parsing Content-Type header from ${quote(refusal.header)} failed, because ${refusal.reason}`, 400];
    case 'required':
      return [422, `${refusal.where} is required`, 602];
    case 'too-few':
      return [422, `${refusal.where} should have at least ${refusal.least} items`, 612];
    case 'wrong-format':
      return [422, `${refusal.where} must be of type ${refusal.format}: ${quote(refusal.value)}`, 601];
    case 'other-origin':
      return [403, OTHER_ORIGIN];
    case 'unknown-host':
      return [403, UNKNOWN_HOST];
    case 'no-such-thing':
      return [404, '404 page not found'];
    case 'body-type':
      return [415, `unsupported media type ${quote(refusal.met)}, only [application/json] are allowed`, 415];
    case 'not-acceptable':
      return [406, 'unsupported media type requested, only [application/json] are available', 406];
    case 'body-too-large':
      return [413, `request body is larger than ${refusal.limitBytes} bytes`];
    case 'failed':
      return [500, 'internal error, see the log'];
  }
}

const UNKNOWN_HOST =
  'unknown name in the Host header; use the --web.external-url, or add this address to --web.allowed-origins';

const OTHER_ORIGIN =
  'web pages of other origins may not change anything. If this is the page of this server, add its address to --web.allowed-origins';

function describeMissingRoute(request: FastifyRequest): [status: number, reason: string] {
  if (methodsOf(request).length > 0) return [405, `method ${request.method} is not allowed`];
  return [404, `path ${quote(pathOf(request))} was not found`];
}

/** The methods that the path of a request has, sorted; empty for an unknown path. */
function methodsOf(request: FastifyRequest): string[] {
  const url = pathOf(request);
  return ['DELETE', 'GET', 'HEAD', 'POST', 'PUT'].filter((method) => request.server.findRoute({ method, url }));
}

function isTimeout(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'FST_ERR_HANDLER_TIMEOUT';
}

/** The path of a request without the query. */
export function pathOf(request: { url: string }): string {
  const query = request.url.indexOf('?');
  return query === -1 ? request.url : request.url.slice(0, query);
}

/** Whether the path of a request is below `jsonBase`. */
export function isBelow(request: { url: string }, style: Pick<ErrorStyle, 'routePrefix' | 'jsonBase'>): boolean {
  return style.jsonBase !== null && request.url.startsWith(`${style.routePrefix}${style.jsonBase}/`);
}

/** Sends JSON with a final newline, as Go's encoder does. */
export function sendJson(reply: FastifyReply, value: unknown, status = 200): void {
  sendJsonText(reply, `${JSON.stringify(value)}\n`, status);
}

/** Sends plain text like Go's `http.Error`. */
export function sendText(reply: FastifyReply, text: string, status: number): void {
  const headers = { 'Content-Type': 'text/plain; charset=utf-8', 'X-Content-Type-Options': 'nosniff' };
  void reply.status(status).headers(headers).send(`${text}\n`);
}

/** Errors of go-openapi have no final newline. */
function sendFramework(reply: FastifyReply, status: number, code: number, message: string): void {
  sendJsonText(reply, JSON.stringify({ code, message }), status);
}

/** Without a serializer, Fastify adds a charset to the content type. */
export function sendJsonText(reply: FastifyReply, text: string, status = 200): void {
  void reply.status(status).header('Content-Type', 'application/json').serializer(String).send(text);
}

/** Removes `//`, `.` and `..` from a path; null if it has none. Go's `http.ServeMux` redirects to the result. */
export function cleanPath(path: string): string | null {
  const cleaned = posix.normalize(path);
  return cleaned !== path && path.startsWith('/') ? cleaned : null;
}
