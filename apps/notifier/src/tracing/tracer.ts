import { setNewest } from '@tocsin/common/collections';

/** Identifies a span, also in other processes. Source: W3C Trace Context. */
export interface SpanRef {
  readonly traceId: string;
  readonly spanId: string;
  readonly isSampled: boolean;
  /** Whether the span belongs to another process. */
  readonly isRemote: boolean;
}

export type SpanAttributes = Readonly<Record<string, string | number | boolean | string[]>>;

export interface SpanStart {
  readonly name: string;
  readonly kind: 'internal' | 'server' | 'client' | 'producer';
  readonly attributes?: SpanAttributes;
  /** Null: the span starts a new trace. Default: the current span. */
  readonly parent?: SpanRef | null;
  /** Other spans that caused this one. */
  readonly links?: readonly SpanRef[];
  /** Epoch ms. Default: now. */
  readonly startMs?: number;
}

export interface Span {
  readonly ref: SpanRef;
  /** False: attributes would be discarded. */
  readonly isRecording: boolean;
  set(attributes: SpanAttributes): void;
  /** Marks the span as failed. The message must not contain secrets. */
  fail(message: string): void;
  /** Runs `work` with this span as the current one, so that its spans become children. */
  within<T>(work: () => T): T;
  /** Default of `atMs`: now. */
  end(atMs?: number): void;
}

/** Creates spans. Never throws or blocks. */
export interface Tracer {
  begin(start: SpanStart): Span;
  /** Runs `work` in a span, which fails if `work` throws. */
  run<T>(start: SpanStart, work: (span: Span) => Promise<T>): Promise<T>;
  /** The current span. */
  current(): SpanRef | null;
}

/** A reload may switch tracing on and off. */
export interface Tracing {
  /** Null: it is off. */
  readonly tracer: Tracer | null;
}

const FORMAT = /^([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(-.*)?$/;
const SAMPLED = 1;

/** Parses a `traceparent` header. Null: missing or invalid. Source: W3C Trace Context. */
export function parseTraceparent(header: string | string[] | undefined): SpanRef | null {
  if (typeof header !== 'string') return null;
  const [, version = '', traceId = '', spanId = '', flags = '', rest] = FORMAT.exec(header) ?? [];
  if (version === '' || version === 'ff' || (version === '00' && rest !== undefined)) return null;
  if (/^0+$/.test(traceId) || /^0+$/.test(spanId)) return null;
  return { traceId, spanId, isSampled: (Number.parseInt(flags, 16) & SAMPLED) !== 0, isRemote: true };
}

export function formatTraceparent({ traceId, spanId, isSampled }: SpanRef): string {
  return `00-${traceId}-${spanId}-${isSampled ? '01' : '00'}`;
}

/** Maximum number of groups. The oldest ones are removed. */
const MAX_GROUPS = 10_000;
/** Maximum number of requests for one group. */
const MAX_REQUESTS = 8;

/**
 * Remembers which requests led to the next flush of a group, and which flush led to its notifications.
 *
 * This is kept in memory only. If another instance does the next step, that step starts a new trace.
 */
export class TraceCauses {
  private readonly requests = new Map<string, SpanRef[]>();
  private readonly flushes = new Map<string, SpanRef>();

  /** Records that the request with this span changed alerts of these groups. */
  armed(groupIds: Iterable<string>, by: SpanRef): void {
    for (const groupId of groupIds) {
      const known = this.requests.get(groupId);
      if (known === undefined) setNewest(this.requests, MAX_GROUPS, groupId, [by]);
      else if (known.length < MAX_REQUESTS && !known.includes(by)) known.push(by);
    }
  }

  /** Returns and removes the requests since the last flush of a group. */
  takeRequests(groupId: string): readonly SpanRef[] {
    const requests = this.requests.get(groupId) ?? [];
    this.requests.delete(groupId);
    return requests;
  }

  /** Records the flush that created the current notifications of a group. */
  flushed(groupId: string, by: SpanRef): void {
    setNewest(this.flushes, MAX_GROUPS, groupId, by);
  }

  /** The flush that created the current notifications of a group. Null: another instance did it. */
  flushOf(groupId: string): SpanRef | null {
    return this.flushes.get(groupId) ?? null;
  }
}
