import { randomUUID } from 'node:crypto';
import type { Silence } from '@tocsin/api/silences';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { callNotifier, ResponseError, UnreachableError } from '../client/call-api';
import type { Console } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import {
  expireSilence,
  formatPeriod,
  postSilence,
  type SilenceContent,
  silencePath,
  toPostableSilence,
} from './silences';

/** The silence that `tocsin silence run` keeps active. Its methods throw if a request fails. */
export class HeldSilence {
  /** Null until the server has accepted the silence. */
  private id: string | null = null;
  /** The request to create the silence, until it succeeds. If only its response was lost, the silence exists. */
  private unconfirmed: { readonly key: string; readonly durationMs: number } | null = null;
  /** The idempotency key of the request that created the silence. Null once another silence has replaced it. */
  private createdWithKey: string | null = null;
  /** Whether someone else has expired the silence, after which it is never renewed. */
  private isReleased = false;

  constructor(
    private readonly content: SilenceContent,
    private readonly flags: FlagValues,
    private readonly console: Console,
  ) {}

  /**
   * Makes the silence last for at least `durationMs` from now. Creates it if it doesn't exist yet, or if it ran out
   * while the server was unavailable.
   */
  async extend(durationMs: number): Promise<void> {
    const current = await this.read().catch(async (error: unknown) => {
      const key = this.unconfirmed === null ? this.createdWithKey : null;
      if (key === null || !(error instanceof ResponseError) || error.status !== 503) throw error;
      // During a Redis outage, this can mean that the notifier lacks the silence. The same key gives it the same ID.
      await this.post(key, durationMs);
      return this.read();
    });
    if (this.isReleased) return;
    if (current === null) return this.create(durationMs);
    if (Date.parse(current.endsAt) < Date.now() + durationMs) await this.setEnd(current, durationMs);
  }

  /** Makes the silence end `lingerMs` from now, unless it has already ended. */
  async end(lingerMs: number): Promise<void> {
    const current = await this.read();
    if (current === null) return;
    await (lingerMs === 0 ? expireSilence(this.flags, current.id, this.console) : this.setEnd(current, lingerMs));
  }

  private async create(durationMs: number): Promise<void> {
    const { key } = (this.unconfirmed ??= { key: randomUUID(), durationMs });
    await this.post(key, durationMs);
    this.unconfirmed = null;
  }

  private async post(key: string, durationMs: number): Promise<void> {
    const nowMs = Date.now();
    const silence = { ...this.content, ...formatPeriod(nowMs, nowMs + durationMs) };
    this.id = await postSilence(this.flags, silence, this.console, key);
    this.createdWithKey = key;
  }

  /**
   * Returns the silence with any changes that people have made, or null unless it is active or pending. If its creation
   * has failed, this retries the request first, to find out the ID.
   */
  private async read(): Promise<Silence | null> {
    if (this.unconfirmed !== null) await this.create(this.unconfirmed.durationMs);
    if (this.id === null || this.isReleased) return null;
    const silence = await callNotifier<Silence>(this.flags, { path: silencePath(this.id) }).catch((error: unknown) => {
      if (error instanceof ResponseError && error.status === 404) return null;
      throw error;
    });
    if (silence?.status.state !== 'expired') return silence;
    if (wasExpiredEarly(silence)) this.release();
    return null;
  }

  private async setEnd(current: Silence, durationMs: number): Promise<void> {
    const silence = { ...toPostableSilence(current), endsAt: formatRfc3339Millis(Date.now() + durationMs) };
    // The server's warnings were printed when the silence was created.
    this.id = await postSilence(this.flags, silence, { ...this.console, err: () => undefined });
    if (this.id === current.id) return;
    // The silence expired between the two requests, so the server has created another one.
    this.createdWithKey = null;
    const replaced = await callNotifier<Silence>(this.flags, { path: silencePath(current.id) });
    if (!wasExpiredEarly(replaced)) return;
    this.release();
    await expireSilence(this.flags, this.id, this.console);
  }

  private release(): void {
    this.isReleased = true;
    this.console.err('tocsin: warning: someone has expired the silence, so it is not renewed\n');
  }
}

/** Expiring a silence sets both of these times to now, whereas one that runs out was last updated before its end. */
function wasExpiredEarly({ updatedAt, endsAt }: Silence): boolean {
  return Date.parse(updatedAt) >= Date.parse(endsAt);
}

/** Returns whether a request failed because the server is down or overloaded, and not because it was rejected. */
export function isUnavailable(error: unknown): boolean {
  if (error instanceof UnreachableError) return true;
  return error instanceof ResponseError && (error.status >= 500 || error.status === 408 || error.status === 429);
}
