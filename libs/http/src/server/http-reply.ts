/** The status, headers, and body of a response. */
interface ReplyInit {
  /** Default: 200. */
  readonly status?: number;
  /** A list is sent as one header line for each item. */
  readonly headers?: Readonly<Record<string, string | readonly string[]>>;
  /** Text, bytes, and streams are sent as they are, and any other object as JSON. Default: no body. */
  readonly body?: string | object | undefined;
}

/**
 * What a handler returns instead of a plain body if it chooses the status or the headers. Unlike those of `@Header`,
 * the headers don't end up in the response to an error. The adapter from `createAdapter` sends it.
 */
export class HttpReply {
  constructor(readonly parts: ReplyInit) {}
}

/** Returns a redirect with status 302. */
export function redirectTo(url: string, headers: ReplyInit['headers'] = {}): HttpReply {
  return new HttpReply({ status: 302, headers: { ...headers, Location: url } });
}
