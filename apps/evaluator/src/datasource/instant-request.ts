import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { QueryExtras } from './datasource';
import { hasTimeRange } from './logsql';

/** The path and form fields of a query. */
export interface QueryRequest {
  readonly path: string;
  readonly fields: Readonly<Record<string, string>>;
}

/** Builds the request for an instant query. LogsQL without a time range of its own reads one interval of logs. */
export function buildInstantRequest(query: string, atMs: number, { logsIntervalMs }: QueryExtras): QueryRequest {
  if (logsIntervalMs === undefined) return { path: '/api/v1/query', fields: { query, time: `${atMs / 1000}` } };
  const time = formatRfc3339Millis(atMs);
  const range = hasTimeRange(query) ? {} : { start: formatRfc3339Millis(atMs - logsIntervalMs), end: time };
  return { path: '/select/logsql/stats_query', fields: { query, time, ...range } };
}

/** Encodes the fields of a request as a form, together with the time after which the server should give up. */
export function encodeForm({ fields }: QueryRequest, timeoutMs: number): string {
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  return `${pairs.join('&')}&timeout=${timeoutMs}ms`;
}
