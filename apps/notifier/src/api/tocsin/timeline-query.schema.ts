import type { TimelineKind } from '@tocsin/api/timeline';
import { parseRfc3339 } from '@tocsin/go/time/rfc3339';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';
import { z } from 'zod';
import type { TimelineQuestion } from '../../timeline/timeline-queries.service';
import { isBatchId, parseCursor } from '../../timeline/timeline-query';
import { limitParameter, parameter, parseQuery, textParameter } from './query-parameters.schema';
import type { Parsed } from './request-body.schema';

const KINDS: Readonly<Record<TimelineKind, true>> = {
  received: true,
  verdict: true,
  attempt: true,
  delivered: true,
  'dead-letter': true,
  acknowledgement: true,
  silence: true,
  config: true,
  cluster: true,
  system: true,
};

const timeParameter = parameter('a time such as 2026-01-31T12:00:00Z', (text) => {
  const parsed = parseRfc3339(text);
  return parsed.ok && text !== '' ? parsed.ms : null;
});

const matchersParameter = parameter('matchers such as {severity="critical"}', (text) => {
  const parsed = parseMatchers(text, 'fallback', 'query');
  return parsed.ok ? parsed.matchers : null;
});

const timelineQuery = z.strictObject({
  fingerprint: parameter('a fingerprint of 16 hex digits', (text) => (/^[\da-f]{16}$/.test(text) ? text : null)),
  group: textParameter,
  receiver: textParameter,
  integration: textParameter,
  filter: matchersParameter,
  kind: parameter(`one or several of ${Object.keys(KINDS).join(', ')}`, (text) => {
    const kinds = text.split(',');
    return kinds.every((kind) => Object.hasOwn(KINDS, kind)) ? (kinds as TimelineKind[]) : null;
  }),
  from: timeParameter,
  to: timeParameter,
  limit: limitParameter,
  before: parameter('`next` of the previous page', parseCursor),
  after: parameter('`latest` of an earlier answer', (text) => (isBatchId(text) ? text : null)),
});

/** Parses the parameters of `GET /api/tocsin/v1/timeline`. */
export function parseTimelineQuery(query: unknown): Parsed<TimelineQuestion> {
  const parsed = parseQuery(query, timelineQuery);
  if (!parsed.ok) return parsed;
  const { from, to, kind, filter, ...rest } = parsed.value;
  return { ok: true, value: { ...rest, kinds: kind, matchers: filter ?? [], fromMs: from, toMs: to } };
}
