import { headerOf, type HttpResponse } from './http-result';

/** Whether the server got too many requests. Old versions of Rocket.Chat answer 400 then, PagerDuty's first API and
 *  GitHub 403. */
export function isRateLimited({ status, body }: Pick<HttpResponse, 'status' | 'body'>): boolean {
  return (
    status === 429 || ((status === 400 || status === 403) && /\b(?:too[- ]many[- ]requests|rate[- ]limit)/i.test(body))
  );
}

/** How long a response asks to wait before the next attempt, ms: `Retry-After`, or `retry_after` in JSON, which Telegram and Discord send.
 *  Null: it does not say so. */
export function retryAfter(response: HttpResponse, nowMs: number): number | null {
  // Without a version in the URL, Discord sends `Retry-After` in milliseconds. Its other header is always in seconds.
  const discord = response.status === 429 ? headerOf(response, 'x-ratelimit-reset-after') : undefined;
  const header = (discord ?? headerOf(response, 'retry-after') ?? '').trim();
  if (/^\d+(?:\.\d+)?$/.test(header)) return Math.ceil(Number(header) * 1000);
  // `Date.parse` also accepts other texts, such as -5.
  const dateMs = /^[A-Za-z]{3}/.test(header) ? Date.parse(header) : NaN;
  if (!Number.isNaN(dateMs)) return Math.max(0, dateMs - nowMs);
  const seconds = /"retry_after"\s*:\s*(\d+(?:\.\d+)?)/.exec(response.body)?.[1];
  return seconds === undefined ? null : Math.ceil(Number(seconds) * 1000);
}
