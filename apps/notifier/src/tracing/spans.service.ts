import type { ClientSpans } from '@tocsin/http/client/http-client';
import type { ServerSpans } from '@tocsin/http/server/request-spans';
import { formatTraceparent, parseTraceparent, type Tracing } from './tracer';

/**
 * Creates the hook that traces incoming requests whose route starts with `below`. Its spans continue the client's
 * trace.
 */
export function createServerSpans(tracing: Tracing, below: string): ServerSpans {
  return {
    begin({ method, route, headers }) {
      const { tracer } = tracing;
      if (tracer === null || !route.startsWith(below)) return null;
      const span = tracer.begin({
        name: `${method} ${route}`,
        kind: 'server',
        parent: parseTraceparent(headers['traceparent']),
        attributes: { 'http.request.method': method, 'http.route': route },
      });
      return {
        run: (work) => span.within(work),
        end(status) {
          if (status === null) span.fail('client closed the connection');
          else span.set({ 'http.response.status_code': status });
          if (status !== null && status >= 500) span.fail(`status ${status}`);
          span.end();
        },
      };
    },
  };
}

/** Creates the hook that traces outgoing requests and propagates the trace. Spans omit the URL, which can be secret. */
export function createClientSpans(tracing: Tracing): ClientSpans {
  return {
    around({ method, host }, send) {
      const { tracer } = tracing;
      if (tracer === null) return send({});
      const attributes = { 'http.request.method': method, 'server.address': host };
      return tracer.run({ name: `HTTP ${method}`, kind: 'client', attributes }, async (span) => {
        const { ref } = span;
        const result = await send(ref.isSampled ? { traceparent: formatTraceparent(ref) } : {});
        if (result.kind === 'error') span.fail(result.message);
        else {
          span.set({ 'http.response.status_code': result.status });
          if (result.status >= 400) span.fail(`status ${result.status}`);
        }
        return result;
      });
    },
  };
}
