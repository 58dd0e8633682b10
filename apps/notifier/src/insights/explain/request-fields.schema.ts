import { isRecord } from '@tocsin/common/json';
import { describeInvalidTime, parseWrittenTime } from '@tocsin/common/time/written-time';
import { isValidLabelName, type Labels, createLabels } from '@tocsin/labels/label-set';
import * as z from 'zod';

/** Parses a time into epoch ms. A time without an offset is in UTC. */
export const timestamp = z.string().transform((text, context): number => {
  const time = parseWrittenTime(text);
  if (time !== null) return time.ms;
  context.addIssue(describeInvalidTime(text));
  return z.NEVER;
});

/** Parses an object of strings into a `Map`, because `z.record` would drop a label named `__proto__`. */
const stringMap = z.preprocess(
  (value) => (isRecord(value) ? new Map(Object.entries(value)) : value),
  z
    .map(z.string(), z.string(), 'expected an object')
    .meta({ type: 'object', additionalProperties: { type: 'string' } }),
);

/** The labels of an alert. Labels without a value are removed; one must remain. */
export const labelSet = stringMap.transform((labels, context): Labels => {
  const entries = [...labels].filter(([, value]) => value !== '');
  if (entries.length === 0) context.addIssue('expected at least one label with a value');
  for (const [name] of entries) {
    if (!isValidLabelName(name, 'utf8')) context.addIssue(`not a valid label name: '${name}'`);
  }
  return createLabels(entries);
});

/** An object of strings, such as annotations. */
export const textRecord = z.record(z.string(), z.string());

/** Labels that, unlike `labelSet`, may be empty. Names aren't validated, and `__proto__` is dropped. */
export const anyLabels = textRecord.transform((record): Labels => createLabels(Object.entries(record)));

/** The status of an alert or a notification. */
export const alertStatus = z.enum(['firing', 'resolved'], 'expected firing or resolved');
