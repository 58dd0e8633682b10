/** A rate limit of `perSecond` requests on average, with bursts of up to `burst`. */
export interface RateLimit {
  readonly perSecond: number;
  readonly burst: number;
}

/** The state of a token bucket at the time `atMs`. Each request takes one token. */
export interface TokenBucket {
  readonly tokens: number;
  readonly atMs: number;
}

/** Tolerance for rounding errors. */
const EPSILON = 1e-6;

/** Returns the bucket as of `nowMs`. Pass null to get a new, full bucket. */
export function refill(bucket: TokenBucket | null, { perSecond, burst }: RateLimit, nowMs: number): TokenBucket {
  if (bucket === null) return { tokens: burst, atMs: nowMs };
  // The clock may have been set back.
  const gained = (Math.max(0, nowMs - bucket.atMs) / 1_000) * perSecond;
  return { tokens: Math.min(burst, bucket.tokens + gained), atMs: nowMs };
}

/** Returns how many requests the bucket allows right now. */
export function countWholeTokens({ tokens }: TokenBucket): number {
  return Math.max(0, Math.floor(tokens + EPSILON));
}

/** Returns when the bucket will next have a whole token, in epoch ms. */
export function getNextTokenMs({ tokens, atMs }: TokenBucket, { perSecond }: RateLimit): number {
  return atMs + Math.max(0, Math.ceil(((1 - EPSILON - tokens) / perSecond) * 1_000));
}

/** Returns a bucket for which `getNextTokenMs` is `tokenMs`, in epoch ms. */
export function createBucketWithTokenAt(tokenMs: number, { perSecond }: RateLimit, nowMs: number): TokenBucket {
  // Half a millisecond to spare keeps rounding errors from moving the time.
  return { tokens: 1 - EPSILON + ((nowMs - tokenMs + 0.5) / 1_000) * perSecond, atMs: nowMs };
}

/** Takes a token if there is one. Source: Go `rate.Limiter.Allow`. */
export function takeToken(
  bucket: TokenBucket | null,
  limit: RateLimit,
  nowMs: number,
): { allowed: boolean; next: TokenBucket } {
  const next = refill(bucket, limit, nowMs);
  if (countWholeTokens(next) === 0) return { allowed: false, next };
  return { allowed: true, next: { ...next, tokens: next.tokens - 1 } };
}
