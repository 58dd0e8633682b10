import type { HttpResult, HttpStream } from './http-result';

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

export interface ServerSpan {
  /** Runs the handler in the context of the span. */
  run(work: () => void): void;
  /** `status` is null if the client disconnected before the end of the response. */
  end(status: number | null): void;
}

/** Traces the requests of a client. */
export interface ClientSpans {
  /** Calls `send` with additional headers. */
  around<Result extends HttpResult | HttpStream>(
    request: { readonly method: string; readonly host: string },
    send: (headers: Readonly<Record<string, string>>) => Promise<Result>,
  ): Promise<Result>;
}
