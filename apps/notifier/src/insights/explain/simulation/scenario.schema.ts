import { type InputError, toInputErrors } from '@tocsin/common/errors/input-errors';
import { ascending } from '@tocsin/common/order';
import { formatPrometheusDuration, parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { DAY_MS } from '@tocsin/common/time/units';
import { parseWrittenTime } from '@tocsin/common/time/written-time';
import type { Failures, Result } from '@tocsin/go/failure';
import { parseMatcher } from '@tocsin/labels/matchers/parse-matchers';
import * as z from 'zod';
import { createPlainAlert } from '../../../ingest/own-alert';
import type { SilenceMatcher, StoredSilence } from '../../../suppression/silences/silence';
import { labelSet, textRecord, timestamp } from '../request-fields.schema';
import type { ReceivedAlert, Scenario, SimulatedResponse } from './simulation';

const DEFAULT_DURATION_MS = 3_600_000;
const MAX_DURATION_MS = 31 * DAY_MS;

/** Epoch ms, or ms since the start of the scenario. */
interface ScenarioTime {
  readonly kind: 'absolute' | 'relative';
  readonly ms: number;
}

/** Parses a time in a scenario: a date, in UTC unless it has an offset, or a duration since the start such as `5m`. */
export const scenarioTime = z.string().transform((text, context): ScenarioTime => {
  const duration = parsePrometheusDuration(text);
  if (duration.ok) return { kind: 'relative', ms: duration.ms };
  const time = parseWrittenTime(text);
  if (time !== null) return { kind: 'absolute', ms: time.ms };
  context.addIssue(
    `expected a time such as 2026-01-31T12:00:00Z, or a duration since the start such as 5m, got '${text}'`,
  );
  return z.NEVER;
});

/** Converts a scenario's absolute or relative time to epoch ms. `startMs` is the start of the scenario. */
export function toEpochMs({ kind, ms }: ScenarioTime, startMs: number): number {
  return kind === 'absolute' ? ms : startMs + ms;
}

const duration = z.string().transform((text, context): number => {
  const parsed = parsePrometheusDuration(text);
  if (parsed.ok && parsed.ms > 0) return parsed.ms;
  context.addIssue(`expected a duration such as 30s or 2h, got '${text}'`);
  return z.NEVER;
});

const matcher = z.string().transform((text, context): SilenceMatcher => {
  const parsed = parseMatcher(text, 'fallback');
  if (parsed.ok) return { name: parsed.matcher.name, op: parsed.matcher.op, value: parsed.matcher.value };
  context.addIssue(parsed.error);
  return z.NEVER;
});

const timeHelp = (text: string): string => `RFC 3339, or a duration since \`start\`. ${text}`;

const alert = z.strictObject({
  labels: labelSet,
  annotations: textRecord.default({}),
  at: scenarioTime.optional().describe(timeHelp('When it is received. Default: `start`.')),
  startsAt: scenarioTime.optional().describe(timeHelp('Default: `at`.')),
  endsAt: scenarioTime.optional().describe(timeHelp('Default: it is still firing at the end of the scenario.')),
});

const silence = z.strictObject({
  id: z.string().min(1).optional().describe('A name for it in the response.'),
  matchers: z.array(matcher.describe('Such as `severity="critical"`.')).min(1, 'expected at least one matcher'),
  startsAt: scenarioTime.optional().describe(timeHelp('Default: `start`.')),
  endsAt: scenarioTime.optional().describe(timeHelp('Default: the end of the scenario.')),
  createdBy: z.string().default('').describe('Who creates it.'),
  comment: z.string().default('').describe('Why.'),
});

const acknowledgement = z.strictObject({
  by: z.string().min(1, 'expected who acknowledges the alerts').describe('Who acknowledges.'),
  at: scenarioTime.optional().describe(timeHelp('Default: `start`.')),
  until: scenarioTime.optional().describe(timeHelp('Default: `acknowledge_timeout`.')),
  note: z.string().default('').describe('What they say.'),
});

/** Fields of a scenario in files and requests. */
export const scenarioFields = {
  start: timestamp.optional().describe('RFC 3339. Default: now.'),
  duration: duration.optional().describe('Default: 1h.'),
  alerts: z.array(alert).max(1_000, 'expected at most 1000 items').default([]),
  silences: z.array(silence).max(100, 'expected at most 100 items').default([]),
  acknowledgements: z.array(acknowledgement).max(100, 'expected at most 100 items').default([]),
};

type ScenarioInput = z.output<z.ZodObject<typeof scenarioFields>>;

/** A validated simulation scenario with its defaults filled in, or the validation errors. */
type BuiltScenario = Result<{ scenario: Scenario }, Failures<InputError>>;

/** Fills in defaults and validates times and limits. `defaultStartMs` applies if the input has no `start`. */
export function buildScenario(input: ScenarioInput, defaultStartMs: number): BuiltScenario {
  const startMs = input.start ?? defaultStartMs;
  const endMs = startMs + (input.duration ?? DEFAULT_DURATION_MS);
  const errors: InputError[] = [];
  if (endMs - startMs > MAX_DURATION_MS) {
    errors.push({ path: ['duration'], message: `expected at most ${formatPrometheusDuration(MAX_DURATION_MS)}` });
  }
  const resolve = (time: ScenarioTime | undefined, defaultMs: number): number =>
    time === undefined ? defaultMs : toEpochMs(time, startMs);

  const alerts = input.alerts.map((fields, index): ReceivedAlert => {
    const atMs = resolve(fields.at, startMs);
    const startsAtMs = resolve(fields.startsAt, atMs);
    const endsAtMs = resolve(fields.endsAt, endMs + BEYOND_END_MS);
    if (atMs < startMs || atMs > endMs) {
      errors.push({ path: ['alerts', index, 'at'], message: 'is outside of the scenario' });
    }
    if (endsAtMs < startsAtMs) errors.push({ path: ['alerts', index, 'endsAt'], message: 'is before startsAt' });
    const { labels, annotations } = fields;
    return { atMs, alert: { ...createPlainAlert(labels, { startsAtMs, endsAtMs, updatedAtMs: atMs }), annotations } };
  });
  const silences = input.silences.map((fields, index): StoredSilence => {
    const startsAtMs = resolve(fields.startsAt, startMs);
    const endsAtMs = resolve(fields.endsAt, endMs);
    if (endsAtMs < startsAtMs) errors.push({ path: ['silences', index, 'endsAt'], message: 'is before startsAt' });
    const { id = `silence-${index + 1}`, matchers, createdBy, comment } = fields;
    return {
      id,
      matcherSets: [matchers],
      startsAtMs,
      endsAtMs,
      updatedAtMs: startMs,
      createdBy,
      comment,
      annotations: {},
      version: 1,
    };
  });
  const acknowledgements = input.acknowledgements.map((fields, index): SimulatedResponse => {
    const atMs = resolve(fields.at, startMs);
    const untilMs = fields.until === undefined ? null : toEpochMs(fields.until, startMs);
    if (atMs < startMs || atMs > endMs) {
      errors.push({ path: ['acknowledgements', index, 'at'], message: 'is outside of the scenario' });
    }
    if (untilMs !== null && untilMs <= atMs) {
      errors.push({ path: ['acknowledgements', index, 'until'], message: 'is not after at' });
    }
    return { action: 'acknowledged', atMs, by: fields.by, note: fields.note, untilMs };
  });
  if (errors.length > 0) return { ok: false, errors };
  alerts.sort(ascending('atMs'));
  acknowledgements.sort(ascending('atMs'));
  return { ok: true, scenario: { startMs, endMs, alerts, silences, acknowledgements } };
}

/** An alert without `endsAt` ends this long after the scenario, so that it fires throughout. */
const BEYOND_END_MS = 365 * DAY_MS;

/** The schema of a scenario file, which is also the body of a simulation request. */
export const scenarioFile = z.strictObject({
  /** In a file, this is the name of a configuration file, relative to it. */
  config: z
    .string()
    .min(1, 'must not be empty')
    .nullish()
    .describe('The text of an alertmanager.yml. Default: the running configuration.'),
  ...scenarioFields,
});

/** A parsed simulation scenario with its `config` field (null if absent), or the validation errors. */
type ParsedScenario = Result<{ config: string | null; scenario: Scenario }, Failures<InputError>>;

/** Parses the content of a file for `tocsin simulate`, or the body of a request. */
export function parseScenario(content: unknown, nowMs: number): ParsedScenario {
  const parsed = scenarioFile.safeParse(content);
  if (!parsed.success) return { ok: false, errors: toInputErrors(parsed.error) };
  const { config = null, ...input } = parsed.data;
  const built = buildScenario(input, nowMs);
  return built.ok ? { ok: true, config, scenario: built.scenario } : built;
}
