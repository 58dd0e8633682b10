import { inputErrorLines } from '@tocsin/common/errors/input-errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import { z } from 'zod';
import { buildScenario, scenarioFields } from '../../../explain/simulation/scenario.schema';
import { DEFAULT_SCENARIO_LIMITS, type Scenario } from '../../../explain/simulation/simulation';
import { parseBody, type Parsed } from '../request-body.schema';

const simulateRequest = z.strictObject({
  /** The text of a configuration file. Default: the running configuration. */
  config: z.string().nullable().default(null),
  ...scenarioFields,
});

/** Parses the body of `POST /api/tocsin/v1/simulate`. */
export function parseSimulateRequest(
  body: JsonBody | undefined,
  nowMs: number,
): Parsed<{ config: string | null; scenario: Scenario }> {
  const parsed = parseBody(body, simulateRequest);
  if (!parsed.ok) return parsed;
  const { config, ...fields } = parsed.value;
  const built = buildScenario(fields, nowMs, DEFAULT_SCENARIO_LIMITS);
  return built.ok
    ? { ok: true, value: { config, scenario: built.scenario } }
    : { ok: false, error: inputErrorLines(built.errors) };
}
