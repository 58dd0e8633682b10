import { RESOLUTION_REASONS } from '@tocsin/labels/alert';
import { swapNoDataNames } from '@tocsin/labels/stored-annotations';
import * as z from 'zod';
import type { QueueDefinition } from './queue';

/** Why an alert resolved. `continuedBy`: the labels of the alert that continues it with the new labels of the rule.
 *  Reasons of newer versions are ignored. */
export const resolutionSchema = z
  .object({
    because: z.enum(RESOLUTION_REASONS),
    value: z.string().optional(),
    continuedBy: z.record(z.string(), z.string()).optional(),
  })
  .optional()
  .catch(undefined);

/** One alert in a message from an evaluator. */
const alertMessage = z.object({
  labels: z.record(z.string(), z.string()),
  annotations: z.record(z.string(), z.string()),
  startsAtMs: z.int(),
  endsAtMs: z.int(),
  generatorURL: z.string(),
  /** What its end means. Absent: the evaluator is of an older version. */
  resolution: resolutionSchema,
});
export type AlertMessage = z.infer<typeof alertMessage>;

/** The alerts that one evaluation of a rule group sends. */
export const alertsMessage = z.looseObject({
  v: z.literal(1),
  ruleGroupId: z.string(),
  /** Evaluation time. */
  slotMs: z.int(),
  alerts: z.array(alertMessage),
});
export type AlertsMessage = z.infer<typeof alertsMessage>;

/** Converts the annotations of a message to or from the form that they have in Redis. */
function swapAnnotationNames(message: AlertsMessage): AlertsMessage {
  return { ...message, alerts: message.alerts.map(swapNoDataNames) };
}

/** Carries alerts from evaluators to notifiers: one message per evaluation. */
export const alertsQueue: QueueDefinition<AlertsMessage> = {
  name: 'alerts',
  payload: alertsMessage.transform(swapAnnotationNames),
  encode: swapAnnotationNames,
  jobId: ({ ruleGroupId, slotMs }) => `${ruleGroupId}-${slotMs}`,
  attempts: 10,
  backoffMs: 500,
};
