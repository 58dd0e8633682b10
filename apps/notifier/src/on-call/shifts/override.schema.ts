import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { parseRfc3339 } from '@tocsin/go/time/rfc3339';
import { sanitizeName } from '@tocsin/http/requests/requester';
import * as z from 'zod';
import { normalizeNote } from '../acknowledgements/acknowledgement';
import type { OverrideEnd } from './plan-overrides';

const EXPECTED_TIME = 'a time such as 2026-01-31T12:00:00Z';

/** Parses an RFC 3339 time into epoch ms. Returns null if it is invalid. */
function parseTimestamp(text: string): number | null {
  const time = parseRfc3339(text);
  return time.ok && text !== '' ? time.ms : null;
}

const start = z.string().transform((text, context): number => {
  const atMs = parseTimestamp(text);
  if (atMs === null) context.addIssue(`expected ${EXPECTED_TIME}, got '${text}'`);
  return atMs ?? z.NEVER;
});

const end = z.string().transform((text, context): OverrideEnd => {
  const duration = parsePrometheusDuration(text);
  if (duration.ok) return { kind: 'after', ms: duration.ms };
  const atMs = parseTimestamp(text);
  if (atMs !== null) return { kind: 'at', ms: atMs };
  context.addIssue(`expected ${EXPECTED_TIME}, or a duration such as 2h, got '${text}'`);
  return z.NEVER;
});

/** The body of `POST /api/tocsin/v1/overrides`. See `NewOverride` in `libs/api`. */
export const newOverride = z.strictObject({
  person: z.string().describe('Who goes on call.'),
  schedule: z.string().nullable().default(null).describe('Default: all schedules, which requires `insteadOf`.'),
  insteadOf: z.string().nullable().default(null).describe('Replace only this person.'),
  from: start.nullable().default(null).describe('RFC 3339. Default: now. A time in the past also means now.'),
  until: end.describe('RFC 3339, or a duration such as `2h` that counts from the start.'),
  inReturn: z
    .strictObject({ from: start, until: end })
    .nullable()
    .default(null)
    .describe('Makes the request a swap: `insteadOf` takes the shifts that `person` has in this period.'),
  by: z.string().transform(sanitizeName).default('').describe("Required, unless a person's login replaces it."),
  note: z.string().transform(normalizeNote).default(''),
});
