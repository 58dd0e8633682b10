/** Identifies a span, also in other processes. Source: W3C Trace Context. */
export interface SpanRef {
  readonly traceId: string;
  readonly spanId: string;
  readonly isSampled: boolean;
  /** Whether the span belongs to another process. */
  readonly isRemote: boolean;
}

export type SpanAttributes = Readonly<Record<string, string | number | boolean | string[]>>;

/** The options for starting a span. */
export interface SpanStart {
  readonly name: string;
  readonly kind: 'internal' | 'server' | 'client' | 'producer';
  readonly attributes?: SpanAttributes;
  /** Defaults to the current span. Null starts a new trace. */
  readonly parent?: SpanRef | null;
  /** Other spans that caused this one. */
  readonly links?: readonly SpanRef[];
  /** The start time in epoch ms. Defaults to now. */
  readonly startMs?: number;
}

/** A running span. It is exported only after `end` is called. */
export interface Span {
  readonly ref: SpanRef;
  /** False if the span isn't sampled, in which case computing attributes is wasted work. */
  readonly isRecording: boolean;
  set(attributes: SpanAttributes): void;
  /** Marks the span as failed. The message must not contain secrets. */
  fail(message: string): void;
  /** Runs `work` with this span as the current one, so that its spans become children. */
  within<T>(work: () => T): T;
  /** Ends the span at `atMs`, in epoch ms, which defaults to now. */
  end(atMs?: number): void;
}

/** Creates spans. Never throws or blocks. */
export interface Tracer {
  begin(start: SpanStart): Span;
  /** Runs `work` in a span, which fails if `work` throws. */
  run<T>(start: SpanStart, work: (span: Span) => Promise<T>): Promise<T>;
  /** Returns the span that the calling code runs in, or null if there is none. */
  current(): SpanRef | null;
}

/** A running tracer that exports spans in batches, and must be stopped to flush the last batch. */
export interface StoppableTracer extends Tracer {
  /** Sends the remaining spans within `limitMs`. Returns false if some were lost. Never rejects. */
  stop(limitMs: number): Promise<boolean>;
}

/** A holder for the current tracer. Read `tracer` on each use, because a reload can turn tracing on or off. */
export abstract class Tracing {
  /** Null while tracing is off. */
  abstract readonly tracer: Tracer | null;
}

const FORMAT = /^([0-9a-f]{2})-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})(-.*)?$/;
const SAMPLED = 1;

/** Parses a W3C Trace Context `traceparent` header. Null if it is missing or invalid. */
export function parseTraceparent(header: string | string[] | undefined): SpanRef | null {
  if (typeof header !== 'string') return null;
  const [, version = '', traceId = '', spanId = '', flags = '', rest] = FORMAT.exec(header) ?? [];
  if (version === '' || version === 'ff' || (version === '00' && rest !== undefined)) return null;
  if (/^0+$/.test(traceId) || /^0+$/.test(spanId)) return null;
  return { traceId, spanId, isSampled: (Number.parseInt(flags, 16) & SAMPLED) !== 0, isRemote: true };
}

/** Formats a span as a W3C Trace Context `traceparent` header. */
export function formatTraceparent({ traceId, spanId, isSampled }: SpanRef): string {
  return `00-${traceId}-${spanId}-${isSampled ? '01' : '00'}`;
}
