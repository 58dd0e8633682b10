// What Tocsin reads from the APIs of Prometheus and vmalert. Both leave out empty fields, and each leaves out others.
import { any } from '@tocsin/config/decode';
import { decodeYaml } from '@tocsin/config/decode-yaml';
import { hideUrlSecrets } from '@tocsin/config/secret';
import type { Labels } from '@tocsin/labels/label-set';
import type { RelabelConfig } from '@tocsin/labels/relabel/relabel';
import { relabelConfigs } from '@tocsin/labels/relabel/relabel.schema';
import * as z from 'zod';
import { type EvaluatorResponse, isUnknownPath, readResponseData } from './rule-lookup';

export type Schema<Data> = z.ZodType<Data>;

const labels = z.record(z.string(), z.string()).catch({});
const time = z.iso.datetime({ offset: true }).catch('0001-01-01T00:00:00Z');
const seconds = z.number().default(0);
/** A text that may contain a URL with the server's secrets. */
const redactedText = z.string().transform(hideUrlSecrets);

/** Go encodes an empty list as null. */
function listOf<Item>(item: z.ZodType<Item>) {
  return z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);
}

const alert = z.object({
  labels,
  annotations: labels,
  state: z.string(),
  activeAt: time,
  keepFiringSince: z.string().exactOptional(),
  value: z.coerce.string(),
});

const rule = z.object({
  type: z.enum(['alerting', 'recording']),
  name: z.string(),
  query: z.string(),
  labels,
  annotations: labels,
  health: z.string(),
  state: z.enum(['firing', 'pending', 'inactive', 'unknown']).catch('inactive'),
  lastError: redactedText.default(''),
  evaluationTime: seconds,
  lastEvaluation: time,
  duration: seconds,
  keepFiringFor: seconds,
  alerts: listOf(alert),
  // Only vmalert has these two.
  keep_firing_for: seconds,
  datasourceType: z.string().optional(),
});

const group = z.object({
  name: z.string(),
  file: redactedText,
  interval: z.number(),
  limit: z.number().default(0),
  evaluationTime: seconds,
  lastEvaluation: time,
  rules: listOf(rule),
});

export type PrometheusRule = z.infer<typeof rule>;
export type PrometheusGroup = z.infer<typeof group>;

/** The data of `/api/v1/rules`. */
export const RULES = z.object({ groups: listOf(group) });

/** The data of `/api/v1/query` for an instant vector. */
export const VECTOR = z.object({
  result: listOf(z.object({ metric: labels, value: z.tuple([z.number(), z.coerce.number()]) })),
});

/** The data of `/api/v1/query`, as far as it shows that the server runs queries. */
export const QUERY_RESULT = z.object({ resultType: z.string() });

/** How Prometheus changes an alert's labels when it sends the alert. Its rules API shows the labels before that. */
export interface SendingConfig {
  readonly externalLabels: Labels;
  readonly relabelConfigs: readonly RelabelConfig[];
}

export const SENT_UNCHANGED: SendingConfig = { externalLabels: {}, relabelConfigs: [] };

const sendingSections = z.object({
  global: z.object({ external_labels: labels }).optional(),
  alerting: z.object({ alert_relabel_configs: listOf(z.unknown()) }).optional(),
});

/** The data of `/api/v1/status/config`. */
export const CONFIG = z.object({ yaml: z.string() }).transform(({ yaml }) => parseSendingConfig(yaml));

/** Reads the configuration as Prometheus prints it. Ignores relabeling that Tocsin doesn't understand. */
function parseSendingConfig(yaml: string): SendingConfig {
  // The other sections can have megabytes of scrape jobs, which would take seconds to parse.
  const texts = yaml.split(/^(?=[a-z])/m).filter((text) => /^(?:global|alerting):/.test(text));
  const decoded = decodeYaml(texts.join(''), any);
  const sections = decoded.ok ? sendingSections.safeParse(decoded.value).data : undefined;
  const steps = decodeYaml(JSON.stringify(sections?.alerting?.alert_relabel_configs ?? []), relabelConfigs('utf8'));
  return { externalLabels: sections?.global?.external_labels ?? {}, relabelConfigs: steps.ok ? steps.value : [] };
}

/** Returns the data of the response to `path`. Throws if the request failed, or names the first unexpected field. */
export function parseResponse<Data>(path: string, response: EvaluatorResponse, schema: Schema<Data>): Data {
  const [endpoint] = path.split('?', 1);
  if (isUnknownPath(response)) {
    throw new Error(`the server at --evaluator.url doesn't serve /${endpoint}; check the URL's port and path prefix`);
  }
  const envelope = readResponseData(response);
  if (envelope.kind !== 'data') throw new Error(envelope.kind === 'failed' ? envelope.reason : envelope.kind);
  const parsed = schema.safeParse(envelope.data);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new Error(`unexpected response to /${endpoint}: ${issue?.path.join('.')}: ${issue?.message}`);
}
