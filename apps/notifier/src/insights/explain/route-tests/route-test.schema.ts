import { type InputError, toInputErrors } from '@tocsin/common/errors/input-errors';
import { hasEntries } from '@tocsin/common/records';
import type { Failures, Result } from '@tocsin/go/failure';
import type { Labels } from '@tocsin/labels/label-set';
import * as z from 'zod';
import { alertStatus, textRecord, timestamp } from '../request-fields.schema';
import { buildScenario, scenarioFields, scenarioTime, toEpochMs } from '../simulation/scenario.schema';
import { type Scenario } from '../simulation/simulation';

/** Default start of a test: a Monday at noon, so that the result does not depend on the current day. */
const DEFAULT_START_MS = Date.UTC(2026, 0, 5, 12);

/** A string is the value of `alertname`. */
const alert = z.union(
  [z.string().transform((alertname): Labels => ({ alertname })), textRecord],
  'expected an alertname or labels',
);

const group = z.strictObject({
  receiver: z.string().optional(),
  labels: textRecord.optional(),
  alerts: z.array(alert).optional(),
});

const notification = z.strictObject({
  at: scenarioTime.optional(),
  receiver: z.string().optional(),
  /** The name of a person in the on-call file, instead of `receiver`. */
  person: z.string().optional(),
  status: alertStatus.optional(),
  reason: z.string().optional(),
  alerts: z.array(alert).optional(),
});

const { start: _, ...fieldsWithoutStart } = scenarioFields;

const test = z.strictObject({
  name: z.string().min(1, 'expected a name'),
  /** Start time. */
  at: timestamp.optional(),
  ...fieldsWithoutStart,
  expect: z.strictObject({
    /** All receivers to which the alerts are routed. */
    receivers: z.array(z.string()).optional(),
    groups: z.array(group).optional(),
    notifications: z.array(notification).optional(),
  }),
});

const testFile = z.strictObject({
  /** Relative to the test file. */
  config: z.string().min(1, 'expected a file name').optional(),
  tests: z.array(test).min(1, 'expected at least one test'),
});

/** A group that a route test expects. Omitted fields match anything, and actual alerts may have more labels. */
export type ExpectedGroup = z.output<typeof group>;

/** A notification that a route test expects. Omitted fields match anything. */
export type ExpectedRouteNotification = Omit<z.output<typeof notification>, 'at' | 'person'> & {
  atMs: number | undefined;
};

/** A test in a file for `tocsin test routes`. What `expect` leaves out is not checked. */
export interface RouteTest {
  readonly name: string;
  readonly scenario: Scenario;
  readonly expect: Omit<z.output<typeof test>['expect'], 'notifications'> & {
    readonly notifications: readonly ExpectedRouteNotification[] | undefined;
  };
}

/** The tests in a file for `tocsin test routes` and the configuration file that it names, or the file's errors. */
type ParsedRouteTests = Result<{ config: string | null; tests: readonly RouteTest[] }, Failures<InputError>>;

/** Parses the content of a file for `tocsin test routes`. */
export function parseRouteTests(content: unknown): ParsedRouteTests {
  const parsed = testFile.safeParse(content);
  if (!parsed.success) return { ok: false, errors: toInputErrors(parsed.error) };
  const errors: InputError[] = [];
  const tests = parsed.data.tests.flatMap((fields, index): RouteTest[] => {
    const startMs = fields.at ?? DEFAULT_START_MS;
    if (!hasEntries(fields.expect)) {
      errors.push({ path: ['tests', index, 'expect'], message: 'expected receivers, groups or notifications' });
    }
    if (fields.alerts.length === 0) {
      errors.push({ path: ['tests', index, 'alerts'], message: 'expected at least one alert' });
    }
    const built = buildScenario(fields, startMs);
    if (!built.ok) {
      errors.push(...built.errors.map(({ path, message }) => ({ path: ['tests', index, ...path], message })));
      return [];
    }
    const notifications = fields.expect.notifications?.map(({ at, person, ...expected }) => ({
      ...expected,
      atMs: at && toEpochMs(at, startMs),
      receiver: expected.receiver ?? person,
    }));
    return [{ name: fields.name, scenario: built.scenario, expect: { ...fields.expect, notifications } }];
  });
  return errors.length > 0 ? { ok: false, errors } : { ok: true, config: parsed.data.config ?? null, tests };
}
