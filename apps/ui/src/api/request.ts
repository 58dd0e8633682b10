import { type Query, type QueryCache, type QueryState, useQuery, type UseQueryOptions } from '@tanstack/react-query';
import { extractErrorMessage } from '@tocsin/common/json';

/** Resolves a path under `api/` relative to the document, so that it works behind any proxy and route prefix. */
export function apiUrl(path: string): URL {
  return new URL(`api/${path}`, document.baseURI.replace(/[?#].*$/, ''));
}

export interface ApiRequest {
  readonly method?: 'GET' | 'POST' | 'DELETE';
  /** Sent as JSON. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** An HTTP error response. Its message is suitable for showing to the user. */
export class RequestError extends Error {
  constructor(
    message: string,
    readonly status: number,
  ) {
    super(message);
  }
}

/** The error for a request that got no response. The server may still have processed the request. */
export class NoResponseError extends Error {}

/** How long to wait for any response. It exceeds the 60 seconds that the notifier waits for its evaluator. */
const RESPONSE_TIMEOUT_MS = 65_000;

/**
 * Sends a request to the notifier and returns the parsed JSON, or null for an empty body. `path` is relative to `api/`,
 * such as `v2/status`. Throws a `RequestError` or a `NoResponseError` with a message for the user.
 */
export async function request<Result>(
  path: string,
  { method = 'GET', body, headers, signal }: ApiRequest = {},
): Promise<Result> {
  let response: Response;
  let text: string;
  const abort = new AbortController();
  const forwardAbort = (): void => abort.abort(signal?.reason);
  if (signal?.aborted) forwardAbort();
  signal?.addEventListener('abort', forwardAbort);
  const timeout = setTimeout(() => abort.abort(new NoResponseError('The request timed out.')), RESPONSE_TIMEOUT_MS);
  try {
    response = await fetch(apiUrl(path), {
      method,
      redirect: 'manual',
      // The custom header protects against CSRF: other origins can't send it, so the notifier rejects their writes.
      headers: {
        ...headers,
        accept: 'application/json',
        'x-tocsin-page': '1',
        ...(body !== undefined && { 'content-type': 'application/json' }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
      signal: abort.signal,
    });
    text = await response.text();
  } catch {
    throw abort.signal.aborted ? abort.signal.reason : new NoResponseError('The notifier is unreachable.');
  } finally {
    clearTimeout(timeout);
    signal?.removeEventListener('abort', forwardAbort);
  }
  if (!response.ok) throw new RequestError(describeErrorResponse(response, text), response.status);
  return (text === '' ? null : JSON.parse(text)) as Result;
}

/** Fetches a path under `api/` with TanStack Query. The query key defaults to the path. */
export function useApi<Result>(path: string, options: Partial<UseQueryOptions<Result>> = {}) {
  return useQuery({ queryKey: [path], queryFn: ({ signal }) => request<Result>(path, { signal }), ...options });
}

/** Write requests have a shorter timeout, because someone is waiting to see whether they worked. */
const CHANGE_TIMEOUT_MS = 20_000;

let handleRequestTimeout: (sentAtMs: number) => void = () => undefined;

/** Sets the listener that is called, with the time the request was sent, whenever a write request times out. */
export function setTimeoutListener(listener: typeof handleRequestTimeout): void {
  handleRequestTimeout = listener;
}

/** Sends a write request like `request`, but throws a `NoResponseError` after 20 seconds without a response. */
export async function requestChange<Result>(
  path: string,
  method: 'POST' | 'DELETE',
  body?: unknown,
  headers: ApiRequest['headers'] = {},
): Promise<Result> {
  const abort = new AbortController();
  const reason = new NoResponseError('No response within 20 s. It may have succeeded, so check before you retry.');
  const sentAtMs = Date.now();
  const timeout = setTimeout(() => {
    abort.abort(reason);
    handleRequestTimeout(sentAtMs);
  }, CHANGE_TIMEOUT_MS);
  try {
    return await request<Result>(path, { method, body, headers, signal: abort.signal });
  } finally {
    clearTimeout(timeout);
  }
}

/**
 * Sends a request for each item, four at a time, and returns the results in order. Without the limit, requests would
 * time out while they wait in the browser's own queue. If requests fail, it throws one of their errors once no request
 * is in flight.
 */
export async function mapConcurrently<Item, Result>(
  items: readonly Item[],
  send: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const left = items.entries();
  const work = async (): Promise<void> => {
    for (const [at, item] of left) results[at] = await send(item);
  };
  // Wait for all workers even if one fails, so that no request is still in flight when this function throws.
  const ends = await Promise.allSettled([work(), work(), work(), work()]);
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
  return results;
}

/** Returns the message of an error, or any other thrown value as a string. */
export function getErrorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Describes an error response for the user. A proxy may respond with HTML or with a redirect to its login form. */
export function describeErrorResponse({ status, type }: Pick<Response, 'status' | 'type'>, text: string): string {
  if (status === 401 || type === 'opaqueredirect') return 'You are signed out. Reload the page to sign in.';
  const message = text.trimStart().startsWith('<') ? '' : extractErrorMessage(text);
  return message || `The notifier returned HTTP status ${status}.`;
}

type Failure = Pick<QueryState, 'error' | 'errorUpdatedAt'>;

/**
 * Makes each failed query keep its error until it succeeds, and keeps `errorUpdatedAt` at the first failure. By
 * default, TanStack Query clears the error on every refetch, so the UI would flip between the error and "Loading …".
 */
export function keepErrors(cache: QueryCache): void {
  const failures = new WeakMap<Query, Failure>();
  cache.subscribe((event) => {
    if (event.type !== 'updated') return;
    const { query, action } = event;
    const known = failures.get(query);
    if (action.type === 'success') failures.delete(query);
    else if (action.type === 'error') {
      const { error, errorUpdatedAt } = query.state;
      const failure = { error, errorUpdatedAt: known?.errorUpdatedAt ?? errorUpdatedAt };
      failures.set(query, failure);
      if (known !== undefined) query.setState(failure);
    } else if (action.type === 'fetch' && known !== undefined) query.setState({ ...known, status: 'error' });
  });
}
