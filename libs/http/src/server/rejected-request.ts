import { type JsonListBody, MAX_UNCHECKED_BYTES, parseJsonBody } from './json-body';

/** A request that the server rejected with a status from 400 to 499. */
interface RejectedRequest {
  /** The path as the client sent it, without the query. */
  readonly path: string;
  /** The client's IP address. */
  readonly address: string;
  readonly status: number;
  /** The error that the client received. */
  readonly reason: string;
  /**
   * The body, parsed as JSON whatever its content type. Undefined if the server did not read it, or if it is not JSON.
   */
  readonly body: unknown;
}

/** An observer of rejected requests. */
export interface RejectionWatcher {
  /**
   * Returns whether rejected requests with this method and path should be reported. If so, the server reads the body of
   * an authenticated request even when no route matches, so that the report can include it.
   */
  watches(method: string, path: string): boolean;
  report(request: RejectedRequest): void;
}

/** Returns the IP address of a client. IPv4 addresses have their usual form, even if the server listens on IPv6. */
export function getClientAddress({ socket }: { socket: { remoteAddress?: string | undefined } }): string {
  return (socket.remoteAddress ?? 'unknown').replace(/^::ffff:/, '');
}

/**
 * Returns the JSON value of a request body, given either as a `JsonBody` or as raw bytes. Returns undefined if the body
 * is empty, isn't JSON, or is too large to parse quickly. Of a list in pieces, it returns only the first piece.
 */
export function readJsonValue(body: unknown): unknown {
  if (body instanceof Uint8Array) {
    return body.length > MAX_UNCHECKED_BYTES ? undefined : readJsonValue(parseJsonBody(new TextDecoder().decode(body)));
  }
  const parsed = body as JsonListBody | null | undefined;
  if (parsed?.kind === 'pieces') return readJsonValue(parsed.pieces[0]?.parse());
  return parsed?.kind === 'value' ? parsed.value : undefined;
}
