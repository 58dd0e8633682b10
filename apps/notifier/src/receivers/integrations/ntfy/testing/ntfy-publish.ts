import * as z from 'zod';

/** The body of ntfy's response to a rejected request. Source: ntfy, `errHTTP`. */
export interface NtfyError {
  readonly code: number;
  readonly http: number;
  readonly error: string;
}

const refusal = (code: number, error: string): NtfyError => ({ code, http: Math.floor(code / 100), error });

/** Source: ntfy, `errors.go`. */
export const NTFY_ERRORS = {
  priority: refusal(40007, 'invalid priority parameter'),
  topic: refusal(40009, 'invalid request: topic invalid'),
  reservedTopic: refusal(40010, 'invalid request: topic name is not allowed'),
  attachment: refusal(40014, 'invalid request: attachments not allowed'),
  icon: refusal(40021, 'invalid request: icon URL is invalid'),
  json: refusal(40024, 'invalid request: request body must be valid JSON'),
  title: refusal(40057, 'invalid request: title is too large'),
  tags: refusal(40058, 'invalid request: tags are too large'),
  unauthorized: refusal(40101, 'unauthorized'),
  forbidden: refusal(40301, 'forbidden'),
  notFound: refusal(40401, 'page not found'),
  bodySize: refusal(41303, 'JSON body too large'),
  requests: refusal(42901, 'limit reached: too many requests'),
} satisfies Record<string, NtfyError>;

function badActions(reason: string): NtfyError {
  return refusal(40018, `invalid request: actions invalid; ${reason}`);
}

/** Go reads null as the zero value, and ignores unknown fields. */
const text = z
  .string()
  .nullish()
  .transform((value) => value ?? '');
const flag = z
  .boolean()
  .nullish()
  .transform((value) => value ?? false);
const texts = z
  .record(z.string(), text)
  .nullish()
  .transform((value) => value ?? {});

const action = z.object({
  action: text,
  label: text,
  clear: flag,
  url: text,
  method: text,
  headers: texts,
  body: text,
  extras: texts,
});

const publishRequest = z.object({
  topic: text,
  title: text,
  message: text,
  priority: z
    .number()
    .int()
    .nullish()
    .transform((value) => value ?? 0),
  tags: z
    .array(text)
    .nullish()
    .transform((value) => value ?? []),
  click: text,
  icon: text,
  markdown: flag,
  actions: z
    .array(action)
    .nullish()
    .transform((value) => value ?? []),
});

export type PublishedAction = z.infer<typeof action>;

/** A published message. Texts that were not set are ''; priority 0 is the default. */
export type PublishedMessage = Omit<z.infer<typeof publishRequest>, 'markdown'> & {
  readonly contentType: '' | 'text/markdown';
};

export type Published =
  | { readonly ok: true; readonly message: PublishedMessage }
  | { readonly ok: false; readonly error: NtfyError };

/** Bytes. Source: ntfy, `DefaultMessageSizeLimit`, `messageTitleSizeLimit` and `messageTagsSizeLimit`. */
const MAX_BYTES = { message: 4096, title: 1024, tags: 512 };
/** Source: ntfy, `DefaultDisallowedTopics`. */
const RESERVED = ['docs', 'static', 'file', 'app', 'metrics', 'account', 'settings', 'signup', 'login', 'v1'];

/**
 * Reads a message published as JSON, with the checks, limits and order of ntfy's server without attachments.
 * `refusalFor` says why this client may not write to a topic now.
 */
export function publish(body: string, refusalFor: (topic: string) => NtfyError | null = () => null): Published {
  const failed = (error: NtfyError): Published => ({ ok: false, error });
  // ntfy stops reading at the limit, so a request of exactly this size is too large.
  if (Buffer.byteLength(body) >= 2 * MAX_BYTES.message) return failed(NTFY_ERRORS.bodySize);
  const read = publishRequest.safeParse(parsed(body));
  if (!read.success) return failed(NTFY_ERRORS.json);
  const { markdown, ...fields } = read.data;
  const { topic, priority } = fields;
  if (!/^[-_A-Za-z0-9]{1,64}$/.test(topic)) return failed(NTFY_ERRORS.topic);
  if (RESERVED.includes(topic)) return failed(NTFY_ERRORS.reservedTopic);
  const refused = refusalFor(topic);
  if (refused !== null) return failed(refused);
  const message: PublishedMessage = {
    ...fields,
    title: fields.title.trim(),
    message: fields.message.trim() || 'triggered',
    tags: fields.tags
      .join(',')
      .split(',')
      .filter(Boolean)
      .map((tag) => tag.trim()),
    click: fields.click.trim(),
    icon: fields.icon.trim(),
    actions: fields.actions.map((one) => ({
      ...one,
      action: one.action.toLowerCase(),
      method: one.method.toUpperCase(),
    })),
    contentType: markdown ? 'text/markdown' : '',
  };
  if (Buffer.byteLength(message.title) > MAX_BYTES.title) return failed(NTFY_ERRORS.title);
  if (Buffer.byteLength(fields.tags.join(',')) > MAX_BYTES.tags) return failed(NTFY_ERRORS.tags);
  if (message.icon !== '' && !/^https?:\/\//.test(message.icon)) return failed(NTFY_ERRORS.icon);
  if (priority < 0 || priority > 5) return failed(NTFY_ERRORS.priority);
  const mistake = mistakeIn(message.actions);
  if (mistake !== null) return failed(badActions(mistake));
  if (Buffer.byteLength(fields.message) >= MAX_BYTES.message) return failed(NTFY_ERRORS.attachment);
  return { ok: true, message };
}

/** Source: ntfy, `parseActions`. */
function mistakeIn(actions: readonly PublishedAction[]): string | null {
  if (actions.length > 3) return 'only 3 actions allowed';
  for (const { action: kind, label, url, method, body } of actions) {
    if (!['view', 'broadcast', 'http'].includes(kind)) {
      return `parameter 'action' cannot be '${kind}', valid values are 'view', 'broadcast' and 'http'`;
    }
    if (label === '') return "parameter 'label' is required";
    if (kind !== 'broadcast' && url === '') return `parameter 'url' is required for action '${kind}'`;
    if (kind === 'http' && ['GET', 'HEAD'].includes(method) && body !== '') {
      return `parameter 'body' cannot be set if method is ${method}`;
    }
  }
  return null;
}

function parsed(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    return undefined;
  }
}
