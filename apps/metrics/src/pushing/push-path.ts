import { chunk } from '@tocsin/common/collections';
import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { decodeBase64Url } from '@tocsin/go/encoding/base64-url';
import { queryUnescape } from '@tocsin/go/net/url';
import { quote } from '@tocsin/go/text/quote';
import { isValidLabelName, type Labels, createLabels } from '@tocsin/labels/label-set';
import { RETENTION_LABEL } from './pushed-group';

/** A parsed request path of the Pushgateway-compatible API. */
export type PushPath =
  /** `/metrics/job/JOB{/LABEL/VALUE}` */
  | { readonly kind: 'group'; readonly labels: Labels }
  /** A group path with a malformed job name or grouping label. */
  | { readonly kind: 'invalid'; readonly error: string }
  /** `/metrics/job/` */
  | { readonly kind: 'redirect'; readonly to: string }
  | { readonly kind: (typeof FIXED)[keyof typeof FIXED] };

/** The other paths of a Pushgateway. */
const FIXED = {
  '/metrics': 'page',
  '/api/v1/metrics': 'groups',
  '/api/v1/status': 'status',
  '/api/v1/admin/wipe': 'wipe',
  '/-/healthy': 'health',
  '/-/ready': 'health',
} as const;

/**
 * Matches the path prefixes that managed services put before their Pushgateway API. The shortest match wins, because a
 * label value may look like a prefix.
 */
const PREFIX = /^(?:\/prometheus\/.+?)??\/api\/(?:v2|v1\/pushgateway)(?=\/)/;

const GROUP = /^\/metrics\/job(@base64)?\/([^/]*)(\/.*)?$/s;

/** Parses a request path. Returns null if it is not part of the push API. */
export function readPushPath(path: string): PushPath | null {
  const plain = path.replace(PREFIX, '');
  if (Object.hasOwn(FIXED, plain)) return { kind: FIXED[plain as keyof typeof FIXED] };
  if (plain === '/metrics/job/') return { kind: 'redirect', to: path.slice(0, -1) };
  if (!plain.startsWith('/metrics/job')) return null;
  // Escape `+` first, because it is literal in a path but `queryUnescape` would turn it into a space.
  const decoded = queryUnescape(plain.replaceAll('+', '%2B'));
  if (!decoded.ok) return { kind: 'invalid', error: decoded.error };
  const group = GROUP.exec(decoded.text);
  return group && readGroup(group[2] ?? '', group[1] !== undefined, group[3] ?? '');
}

function readGroup(jobText: string, isBase64: boolean, rest: string): PushPath {
  const job = isBase64 ? decodeBase64(jobText) : { ok: true as const, text: jobText };
  if (!job.ok) return invalid(`invalid base64 encoding in job name ${quote(jobText)}: ${job.error}`);
  const labels = new Map<string, string>();
  const error = readLabels(rest, labels);
  if (error !== null) return invalid(error);
  if (job.text === '') return invalid('job name is required');
  labels.set('job', job.text);
  for (const [name, value] of labels) {
    if (!value.isWellFormed()) return invalid(`the value of label ${name} is not UTF-8: ${quote(value)}`);
  }
  const retention = parsePrometheusDuration(labels.get(RETENTION_LABEL) || '0');
  if (!retention.ok) return invalid(`${RETENTION_LABEL}: ${retention.error}: write a time such as 90m or 2d`);
  return { kind: 'group', labels: createLabels(labels) };
}

/** The path of the group with these labels. */
export function formatGroupPath({ job = '', ...others }: Labels): string {
  const parts = Object.entries({ job, ...others }).map(([name, value]) =>
    /^\w[\w.:-]*$/.test(value)
      ? `${name}/${value}`
      : `${name}@base64/${Buffer.from(value).toString('base64url') || '='}`,
  );
  return `/metrics/${parts.join('/')}`;
}

/** Adds the labels of `/LABEL/VALUE/…`. Returns why that is not possible, or null. */
function readLabels(path: string, labels: Map<string, string>): string | null {
  if (path.length <= 1) return null;
  const parts = path.slice(1).split('/');
  if (parts.length % 2 === 1) return `odd number of components in label string ${quote(path)}`;
  for (const [nameText = '', value = ''] of chunk(parts, 2)) {
    const name = nameText.replace(/@base64$/, '');
    if (!isValidLabelName(name, 'classic') || name.startsWith('__')) return `improper label name ${quote(name)}`;
    const decoded = name === nameText ? { ok: true as const, text: value } : decodeBase64(value);
    if (!decoded.ok) return `invalid base64 encoding for label ${name}=${quote(value)}: ${decoded.error}`;
    labels.set(name, decoded.text);
  }
  return null;
}

function decodeBase64(text: string): ReturnType<typeof decodeBase64Url> {
  const unpadded = text.replace(/(?<!=)=+$/, '');
  const missing = -unpadded.length & 3;
  return decodeBase64Url(missing < 3 ? unpadded + '='.repeat(missing) : unpadded);
}

function invalid(error: string): PushPath {
  return { kind: 'invalid', error };
}
