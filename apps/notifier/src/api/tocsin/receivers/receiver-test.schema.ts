import type { JsonBody } from '@tocsin/http/server/json-body';
import { z } from 'zod';
import { labelSet } from '../../../explain/request-fields.schema';
import type { TestRequest } from '../../../explain/test-notifications/test-notification';
import { type Parsed, parseOptionalBody } from '../request-body.schema';

const body = z.strictObject({
  labels: labelSet.default({}),
  annotations: z.record(z.string(), z.string()).default({}),
  status: z.enum(['firing', 'resolved'], 'expected firing or resolved').default('firing'),
  /** Such as `slack/0`. Default: all integrations of the receiver. */
  integration: z.string().nullable().default(null),
  resolve: z.boolean().nullable().default(null),
});

/** Parses the body of `POST /api/tocsin/v1/receivers/{name}/test`, which may be empty. */
export function parseReceiverTest(json: JsonBody | undefined): Parsed<TestRequest> {
  return parseOptionalBody(json, body);
}
