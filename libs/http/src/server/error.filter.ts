import { posix } from 'node:path';
import { type ArgumentsHost, Catch, type ExceptionFilter, HttpException } from '@nestjs/common';
import { tookEffect } from '@tocsin/common/errors/disk.errors';
import { redisProblem } from '@tocsin/common/errors/redis-unreachable';
import { RefusedQuery } from '@tocsin/common/errors/app-error';
import { type Log, reasonOf } from '@tocsin/common/log/log';
import { quote } from '@tocsin/go/text/quote';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { type Problem, ProblemError } from './http.errors';
import { typeRefusal } from './negotiation';

export interface ErrorStyle {
  /** Path prefix of all routes. Errors do not contain it. */
  readonly routePrefix: string;
  /** Errors below this path are JSON as in go-openapi, others are plain text. Null: all are plain text. */
  readonly jsonBase: string | null;
  /** Time limit of a request in Go's format; '' for none. */
  readonly timeout: string;
}

/** `failed`: an unexpected error. Clients do not see its reason, which may contain secrets. */
type Refusal = Problem | { kind: 'failed' };

const statuses: Readonly<Record<Exclude<Refusal['kind'], 'no-route'>, number>> = {
  'bad-request': 400,
  'unreadable-body': 400,
  'unreadable-type': 400,
  required: 422,
  'too-few': 422,
  'wrong-format': 422,
  'other-origin': 403,
  'no-such-thing': 404,
  'not-found': 404,
  'body-type': 415,
  'not-acceptable': 406,
  'body-too-large': 413,
  'too-soon': 429,
  inexpressible: 500,
  unavailable: 503,
  overloaded: 503,
  failed: 500,
};

/** Errors of go-openapi itself, sent as `{"code","message"}` with codes of its own. Other errors are JSON strings. */
const frameworkCodes: Readonly<Partial<Record<Refusal['kind'], number>>> = {
  'unreadable-body': 400,
  'unreadable-type': 400,
  required: 602,
  'too-few': 612,
  'wrong-format': 601,
  'body-type': 415,
  'not-acceptable': 406,
};

/** Turns all errors into responses. Source: Alertmanager's API, and Go's `net/http` for other paths. */
@Catch()
export class ErrorFilter implements ExceptionFilter {
  constructor(
    private readonly style: ErrorStyle,
    private readonly log: Log,
  ) {}

  catch(error: unknown, host: ArgumentsHost): void {
    const request = host.switchToHttp().getRequest<FastifyRequest>();
    const reply = host.switchToHttp().getResponse<FastifyReply>();
    const refusal = this.refusalOf(error, request);
    if (refusal.kind === 'failed') {
      this.log.error('Request failed', { method: request.method, path: pathOf(request), err: reasonOf(error) });
    }
    // The response may have been sent already, for example at the time limit.
    if (reply.raw.writableEnded) return;
    if (refusal.kind === 'too-soon') void reply.header('Retry-After', Math.max(1, Math.ceil(refusal.againMs / 1000)));
    // Closing the connection shows the client that the response is incomplete.
    if (reply.raw.headersSent) reply.raw.destroy();
    else if (refusal.kind !== 'overloaded' && isBelow(request, this.style)) this.answerJson(refusal, request, reply);
    else this.answerText(refusal, request, reply);
  }

  private refusalOf(error: unknown, request: FastifyRequest): Refusal {
    if (error instanceof ProblemError) return error.problem;
    if (error instanceof RefusedQuery) return { kind: 'bad-request', message: error.message };
    const unavailable = unavailability(error);
    if (unavailable !== null) return { kind: 'unavailable', message: unavailable };
    if (isTimeout(error))
      return { kind: 'overloaded', message: `Exceeded configured timeout of ${this.style.timeout}.` };
    // The client has disconnected before the end of the body.
    if (request.raw.destroyed && !request.raw.complete)
      return { kind: 'bad-request', message: 'the body is incomplete' };
    // The framework refused the request before it reached a handler.
    const status = error instanceof HttpException ? error.getStatus() : 500;
    if (status === 404) return { kind: 'no-route' };
    if (status === 413) return { kind: 'body-too-large', limitBytes: request.routeOptions.bodyLimit };
    if (status === 415) return typeRefusal(request.headers['content-type']);
    return status < 500 && error instanceof Error
      ? { kind: 'bad-request', message: error.message }
      : { kind: 'failed' };
  }

  private answerJson(refusal: Refusal, request: FastifyRequest, reply: FastifyReply): void {
    if (refusal.kind === 'no-route') return this.answerNoRoute(request, reply);
    const code = frameworkCodes[refusal.kind];
    if (code !== undefined) sendFramework(reply, statuses[refusal.kind], code, messageOf(refusal));
    else if (refusal.kind === 'no-such-thing') void reply.status(404).send();
    else sendJson(reply, messageOf(refusal), statuses[refusal.kind]);
  }

  private answerNoRoute(request: FastifyRequest, reply: FastifyReply): void {
    const path = pathOf(request);
    const methods = methodsOf(request);
    if (methods.length === 0) {
      return sendFramework(reply, 404, 404, `path ${path.slice(this.style.routePrefix.length)} was not found`);
    }
    const allow = methods.join(',');
    void reply.header('Allow', allow);
    sendFramework(reply, 405, 405, `method ${request.method} is not allowed, but [${allow}] are`);
  }

  private answerText(refusal: Refusal, request: FastifyRequest, reply: FastifyReply): void {
    if (refusal.kind !== 'no-route') return sendText(reply, messageOf(refusal), statuses[refusal.kind]);
    const methods = methodsOf(request);
    if (methods.length === 0) return sendText(reply, '404 page not found', 404);
    void reply.header('Allow', [...methods, 'OPTIONS'].sort().join(', '));
    if (request.method === 'OPTIONS') void reply.send();
    else sendText(reply, 'Method Not Allowed', 405);
  }
}

/** Whether the state is temporarily unavailable, which its store has already logged. */
function unavailability(error: unknown): string | null {
  return redisProblem(error) ?? (tookEffect(error) ? error.message : null);
}

function messageOf(refusal: Exclude<Refusal, { kind: 'no-route' }>): string {
  switch (refusal.kind) {
    case 'bad-request':
    case 'not-found':
    case 'too-soon':
    case 'inexpressible':
    case 'unavailable':
    case 'overloaded':
      return refusal.message;
    case 'unreadable-body':
      return `parsing ${refusal.name} body from "" failed, because ${refusal.reason}`;
    case 'unreadable-type':
      return `parsing Content-Type header from ${quote(refusal.header)} failed, because ${refusal.reason}`;
    case 'required':
      return `${refusal.where} is required`;
    case 'too-few':
      return `${refusal.where} should have at least ${refusal.least} items`;
    case 'wrong-format':
      return `${refusal.where} must be of type ${refusal.format}: ${quote(refusal.value)}`;
    case 'other-origin':
      return 'web pages of other origins may not change anything. If this is the page of this server, add its address to --web.allowed-origins';
    case 'no-such-thing':
      return '404 page not found';
    case 'body-type':
      return `unsupported media type ${quote(refusal.met)}, only [application/json] are allowed`;
    case 'not-acceptable':
      return 'unsupported media type requested, only [application/json] are available';
    case 'body-too-large':
      return `request body is larger than ${refusal.limitBytes} bytes`;
    case 'failed':
      return 'internal error, see the log';
  }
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
