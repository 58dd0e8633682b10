import type { FastifyInstance, FastifyRequest } from 'fastify';

/** Traces the requests to a server. */
export interface ServerSpans {
  /** Null if the request is not traced. */
  begin(request: TracedRequest): ServerSpan | null;
}

export interface TracedRequest {
  readonly method: string;
  /** Path pattern with the route prefix; '' for an unknown path. */
  readonly route: string;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

interface ServerSpan {
  /** Runs the handler in the context of the span. */
  run(work: () => void): void;
  /** `status` is null if the client disconnected before the end of the response. */
  end(status: number | null): void;
}

/** Adds the tracing hooks. Call it before adding other hooks, so that rejected requests are traced, too. */
export function traceRequests(fastify: FastifyInstance, spans: ServerSpans): void {
  const spansByRequest = new WeakMap<FastifyRequest, ServerSpan>();
  fastify.addHook('onRequest', (request, reply, done) => {
    const { method, headers, routeOptions } = request;
    const span = spans.begin({ method, route: routeOptions.url ?? '', headers });
    if (span !== null) {
      spansByRequest.set(request, span);
      reply.raw.once('close', () => span.end(reply.raw.writableFinished ? reply.statusCode : null));
    }
    done();
  });
  // Enter the span's async context only now, because it would get lost while Fastify reads the body.
  fastify.addHook('preHandler', (request, _reply, done) => {
    const span = spansByRequest.get(request);
    if (span === undefined) done();
    else span.run(done);
  });
}
