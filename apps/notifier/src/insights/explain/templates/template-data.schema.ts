import { formatInputErrors, toInputErrors } from '@tocsin/common/errors/input-errors';
import { isRecord } from '@tocsin/common/json';
import { describeInvalidTime, parseWrittenTime, resolveTime } from '@tocsin/common/time/written-time';
import { type Result, toFailure } from '@tocsin/go/failure';
import { RFC3339_NANO } from '@tocsin/go/time/format-time';
import { type Instant, instantFromMs, ZERO_TIME } from '@tocsin/go/time/instant';
import { parseTime } from '@tocsin/go/time/parse-time';
import { UTC } from '@tocsin/go/time/zone';
import * as z from 'zod';
import type { TemplateData } from '../../../receivers/templates/go-template-data';
import { anyLabels } from '../request-fields.schema';

/** Builds an object schema that works like Go's `encoding/json`: it ignores unknown fields and the case of names. */
function goObject<Shape extends z.ZodRawShape>(shape: Shape) {
  const names = new Map(Object.keys(shape).map((name) => [name.toLowerCase(), name]));
  return z.preprocess((value) => {
    if (!isRecord(value)) return value;
    const fields = Object.entries(value).flatMap(([key, field]) => {
      const name = names.get(key.toLowerCase());
      return name === undefined || field === null ? [] : [[name, field] as const];
    });
    return Object.fromEntries(fields);
  }, z.object(shape));
}

const text = z.string().default('');

const labels = anyLabels.prefault({});

const time = z
  .string()
  .transform((value, context): Instant => {
    const parsed = parseTime(RFC3339_NANO, value);
    if (parsed.ok) return parsed.instant;
    // RFC 3339 comes first, because it keeps the offset, the nanoseconds, and Go's zero time, as amtool does.
    const written = parseWrittenTime(value);
    if (written !== null) return instantFromMs(resolveTime(written, UTC));
    context.addIssue(describeInvalidTime(value));
    return z.NEVER;
  })
  .default(ZERO_TIME);

const alert = goObject({
  status: text,
  labels,
  annotations: labels,
  startsAt: time,
  endsAt: time,
  generatorURL: text,
  fingerprint: text,
});

const templateData = goObject({
  receiver: text,
  status: text,
  alerts: z.array(alert).default([]),
  notification_reason: text,
  groupLabels: labels,
  commonLabels: labels,
  commonAnnotations: labels,
  routeLabels: labels,
  externalURL: text,
});

/** The parsed template data, or its errors with one line each. */
type ParsedTemplateData = Result<{ data: TemplateData }>;

/** Parses a file for `template render --template.data`. Source: Alertmanager, `template.Data` and amtool. */
export function parseTemplateData(json: string): ParsedTemplateData {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch (error) {
    return toFailure(`not JSON: ${(error as Error).message}`);
  }
  const parsed = templateData.safeParse(value);
  if (!parsed.success) return toFailure(formatInputErrors(toInputErrors(parsed.error)));
  const { notification_reason: reason, externalURL: externalUrl, ...rest } = parsed.data;
  return { ok: true, data: { ...rest, reason, externalUrl } };
}
