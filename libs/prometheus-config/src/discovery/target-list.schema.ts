import { formatInputErrors, toInputErrors } from '@tocsin/common/errors/input-errors';
import { describeError } from '@tocsin/common/log/log';
import type { Labels } from '@tocsin/labels/label-set';
import * as z from 'zod';
import { ADDRESS, type TargetGroup } from './target-group';

/** Source: Prometheus `targetgroup.Group`. */
const targetList = z
  .array(
    z.strictObject({
      targets: z.array(z.string()).nullish(),
      labels: z.record(z.string(), z.string()).nullish(),
    }),
  )
  .nullable();

/**
 * Parses the JSON format of file and HTTP service discovery, and adds the labels `more` to each group. Throws if it is
 * invalid.
 */
export function parseTargetGroups(text: string, more: Labels): TargetGroup[] {
  const parsed = targetList.safeParse(parseJsonOrThrow(text));
  if (!parsed.success) throw new Error(formatInputErrors(toInputErrors(parsed.error)));
  return (parsed.data ?? []).map(({ targets, labels }) => ({
    targets: (targets ?? []).map((address) => ({ [ADDRESS]: address })),
    labels: { ...labels, ...more },
  }));
}

function parseJsonOrThrow(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new Error(`not valid JSON: ${describeError(error)}`);
  }
}
