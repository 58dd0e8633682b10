import type { ApiResponse } from '@tocsin/http/server/api-handler';

/** Largest body that clients may send, compressed or not. Source: remote write of Prometheus. */
export const MAX_BODY_BYTES = 32 * 1024 * 1024;

/** The header of a 503: clients repeat the request after 5 s. */
export const REPEAT_LATER = { 'retry-after': '5' } as const;

/** An answer for people who read logs or use `curl`. */
export function plainAnswer(status: number, text: string, headers: ApiResponse['headers'] = {}): ApiResponse {
  return { status, headers: { 'content-type': 'text/plain; charset=utf-8', ...headers }, body: `${text}\n` };
}
