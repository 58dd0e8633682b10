import { fields, time } from '@tocsin/common/stored.schema';
import * as z from 'zod';
import type { CookieKind, Dated } from '@tocsin/http/server/access/signed-cookie';

/** The random values that tie a provider's response to the browser that began the login. */
export interface LoginSecrets {
  readonly state: string;
  readonly nonce: string;
  /** PKCE's code verifier. */
  readonly verifier: string;
}

/** A login that has begun. It waits in a cookie, so that any notifier can complete it. */
export interface LoginAttempt extends LoginSecrets, Dated {
  /** The fragment of the web UI's address to return to, such as `#/alerts?alert=…`, or ''. */
  readonly next: string;
}

export const LOGIN_ATTEMPT: CookieKind<LoginAttempt> = {
  purpose: 'login',
  lifetimeMs: 15 * 60_000,
  schema: fields<LoginAttempt>({
    state: z.string(),
    nonce: z.string(),
    verifier: z.string(),
    next: z.string(),
    atMs: time,
  }),
};

/** Leaves room in the cookie for the other fields. */
const MAX_NEXT_LENGTH = 2_000;

/** Returns the name of an attempt's cookie. Each has its own, because several tabs may sign in at the same time. */
export function toAttemptCookieName(state: string): string {
  return `tocsin_login_${state.slice(0, 8)}`;
}

/**
 * Returns the parameter `next` as an encoded fragment, or '' if it is anything else. A fragment can't lead to another
 * site.
 */
export function parseNext(next: unknown): string {
  if (typeof next !== 'string' || !next.startsWith('#')) return '';
  const { hash } = new URL(next, 'http://localhost/');
  return hash.length <= MAX_NEXT_LENGTH ? hash : '';
}
