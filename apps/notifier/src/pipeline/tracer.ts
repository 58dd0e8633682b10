/** Identifies a span, also in other processes. Source: W3C Trace Context. */
export interface SpanRef {
  readonly traceId: string;
  readonly spanId: string;
  readonly isSampled: boolean;
  /** Whether the span belongs to another process. */
  readonly isRemote: boolean;
}

export type SpanAttributes = Readonly<Record<string, string | number | boolean | readonly string[]>>;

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
  /** Null if tracing is off. */
  readonly ref: SpanRef | null;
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
  /** False: spans are discarded, so there is no need to compute their attributes. */
  readonly isOn: boolean;
  begin(start: SpanStart): Span;
  /** Runs `work` in a span, which fails if `work` throws. */
  run<T>(start: SpanStart, work: (span: Span) => Promise<T>): Promise<T>;
  /** The current span. */
  current(): SpanRef | null;
}

const NO_SPAN: Span = {
  ref: null,
  isRecording: false,
  set: () => {},
  fail: () => {},
  within: (work) => work(),
  end: () => {},
};

export const NO_TRACER: Tracer = {
  isOn: false,
  begin: () => NO_SPAN,
  run: (_start, work) => work(NO_SPAN),
  current: () => null,
};
