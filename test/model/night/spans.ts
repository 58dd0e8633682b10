import type { Span } from './night';

/** Joins the periods that overlap. They must be ordered by their start. */
export function joinOverlapping(spans: readonly Span[]): Span[] {
  const joined: Span[] = [];
  for (const span of spans) {
    const { fromMs, toMs } = contains(joined, span.fromMs) ? joined.pop()! : span;
    joined.push({ fromMs, toMs: Math.max(toMs, span.toMs) });
  }
  return joined;
}

/** Returns whether `ms` lies in one of the periods. Their ends are excluded. */
export function contains(spans: readonly Span[], ms: number): boolean {
  return spans.some(({ fromMs, toMs }) => fromMs <= ms && ms < toMs);
}
