import { type Query, type QueryCache, type QueryState, useQuery, type UseQueryOptions } from '@tanstack/react-query';

/** `path` is below `api/`. The URL is relative to the page, so it is right behind any proxy and route prefix. */
export function apiUrl(path: string): URL {
  return new URL(`api/${path}`, document.baseURI.replace(/[?#].*$/, ''));
}

export interface ApiRequest {
  readonly method?: 'GET' | 'POST' | 'DELETE';
  /** Sent as JSON. */
  readonly body?: unknown;
  readonly signal?: AbortSignal;
}

/** Its message can be shown. */
export class RequestError extends Error {
  constructor(
    message: string,
    /** HTTP status. */
    readonly status: number,
  ) {
    super(message);
  }
}

/** There is no answer: the request may have worked. */
export class NoResponseError extends Error {}

/** Sends a request to the notifier. `path` is below `api/`, such as `v2/status`. Errors have a message that can be shown. */
export async function request<Answer>(
  path: string,
  { method = 'GET', body, signal }: ApiRequest = {},
): Promise<Answer> {
  let response: Response;
  let text: string;
  try {
    response = await fetch(apiUrl(path), {
      method,
      redirect: 'manual',
      // The notifier refuses changes from pages of other origins, which cannot send this header.
      headers: {
        accept: 'application/json',
        'x-tocsin-page': '1',
        ...(body !== undefined && { 'content-type': 'application/json' }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
      ...(signal && { signal }),
    });
    text = await response.text();
  } catch (error) {
    if (signal?.aborted) throw error;
    throw new NoResponseError('Notifier unreachable.');
  }
  if (!response.ok) throw new RequestError(failureOf(response, text), response.status);
  return (text === '' ? null : JSON.parse(text)) as Answer;
}

/** The answer to a GET request, as a query. Its key is the path, unless the options have another one. */
export function useApi<Answer>(path: string, options: Partial<UseQueryOptions<Answer>> = {}) {
  return useQuery({ queryKey: [path], queryFn: ({ signal }) => request<Answer>(path, { signal }), ...options });
}

/** On a bad connection, browsers may wait for minutes. */
const CHANGE_TIMEOUT_MS = 20_000;

let handleUnanswered: (sentAtMs: number) => void = () => undefined;

/** The listener is called when a change got no answer, with the time when it was sent. */
export function onUnanswered(listener: typeof handleUnanswered): void {
  handleUnanswered = listener;
}

/** A request that changes something and is answered soon. */
export async function requestChange<Answer>(path: string, method: 'POST' | 'DELETE', body?: unknown): Promise<Answer> {
  const abort = new AbortController();
  const reason = new NoResponseError('No answer within 20 s. It may have worked: check before you try again.');
  const sentAtMs = Date.now();
  const timeout = setTimeout(() => {
    abort.abort(reason);
    handleUnanswered(sentAtMs);
  }, CHANGE_TIMEOUT_MS);
  try {
    return await request<Answer>(path, { method, body, signal: abort.signal });
  } finally {
    clearTimeout(timeout);
  }
}

/** Like `Promise.all`, but with four requests at a time. Browsers send only a few at once, and the time limit of a request begins when it
 *  is made. */
export async function inTurn<Item, Answer>(
  items: readonly Item[],
  send: (item: Item) => Promise<Answer>,
): Promise<Answer[]> {
  const answers: Answer[] = [];
  const left = items.entries();
  const work = async (): Promise<void> => {
    for (const [at, item] of left) answers[at] = await send(item);
  };
  // After a failure, too, nothing is being sent any more when this returns.
  const ends = await Promise.allSettled([work(), work(), work(), work()]);
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
  return answers;
}

export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** What a response says that is not OK. Proxies answer with a page, or redirect to their login. */
export function failureOf({ status, type }: Pick<Response, 'status' | 'type'>, text: string): string {
  if (status === 401 || type === 'opaqueredirect') return 'You are signed out. Reload the page to sign in.';
  const message = text.trimStart().startsWith('<') ? '' : messageOf(text);
  return message || `The notifier returned HTTP status ${status}.`;
}

/** API errors are plain text, a JSON string, `{"code","message"}`, or `{"errorType","error"}` as in Prometheus. */
function messageOf(text: string): string {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'string') return value;
    if (typeof value === 'object' && value !== null) {
      if ('message' in value) return String(value.message);
      if ('error' in value) return String(value.error);
    }
  } catch {
    // Plain text.
  }
  return text.trim();
}

type Failure = Pick<QueryState, 'error' | 'errorUpdatedAt'>;

/** TanStack Query forgets the error of a query without data whenever it tries again, so the page would alternate between the error and
 *  "Loading …". With this, the error stays until the next success, and `errorUpdatedAt` is the time of the first failure since the last. */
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
