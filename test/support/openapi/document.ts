import type { PayloadType } from '@tocsin/http/server/operation.decorator';
import * as z from 'zod';
import { ApiTypes, type Schema } from './api-types';
import { BASE, type Endpoint, isRequired, listEndpoints } from './endpoints';

export const ENDPOINTS = listEndpoints();

const types = new ApiTypes();

const isFromEvaluator = ({ server, isForwarded }: Endpoint): boolean => server === 'evaluator' || isForwarded === true;

/** Returns the schema of a response with status 200. Undefined if it has no body. */
export function responseSchema(endpoint: Endpoint): Schema | undefined {
  if (endpoint.response === undefined) return undefined;
  const data = toJsonSchema(endpoint.response, 'output');
  if (!isFromEvaluator(endpoint)) return data;
  const properties = { status: { const: 'success' }, data, warnings: { type: 'array', items: { type: 'string' } } };
  return { type: 'object', properties, required: ['status', 'data'] };
}

/**
 * Converts a payload type to JSON Schema. `io` selects the side of a zod schema: `input` for requests, and `output` for
 * responses.
 */
export function toJsonSchema(type: PayloadType, io: 'input' | 'output' = 'input'): Schema {
  if (type instanceof z.ZodType) {
    const { $schema: _, ...schema } = z.toJSONSchema(type, {
      io,
      unrepresentable: 'any',
      // zod takes every field with `z.preprocess` for optional.
      override: ({ zodSchema, jsonSchema }) => {
        if (io === 'input' && zodSchema instanceof z.ZodObject) jsonSchema.required = listRequiredFields(zodSchema);
      },
    });
    return schema;
  }
  if (typeof type !== 'string') return type as Schema;
  return type.endsWith('[]') ? { type: 'array', items: types.ref(type.slice(0, -2)) } : types.ref(type);
}

function listRequiredFields({ shape }: z.ZodObject): string[] {
  return Object.keys(shape).filter((name) => !z.safeParse(shape[name], undefined).success);
}

const json = (schema: Schema) => ({ 'application/json': { schema } });
const plainText = { 'text/plain': { schema: { type: 'string' } } };
const jsonError = json({ type: 'object', properties: { error: { type: 'string' } }, required: ['error'] });

function describeSuccess(endpoint: Endpoint): Schema {
  if (endpoint.textType !== undefined) {
    return { description: 'Success.', content: { [endpoint.textType]: { schema: { type: 'string' } } } };
  }
  if (endpoint.events !== undefined) {
    const anyOf = endpoint.events.types.map((type) => toJsonSchema(type, 'output'));
    return { description: endpoint.events.description, content: { 'text/event-stream': { schema: { anyOf } } } };
  }
  const schema = responseSchema(endpoint);
  return { description: 'Success.', ...(schema && { content: json(schema) }) };
}

function responsesOf(endpoint: Endpoint): Schema {
  const { isForwarded, hasJsonErrors, errors = {} } = endpoint;
  const failure = (description: string) => ({
    description,
    content: { ...plainText, ...((isFromEvaluator(endpoint) || hasJsonErrors) && jsonError) },
  });
  return {
    200: describeSuccess(endpoint),
    ...(isForwarded && { 204: { description: 'The notifier has no evaluator.' } }),
    401: { $ref: '#/components/responses/Unauthorized' },
    403: { $ref: '#/components/responses/Forbidden' },
    ...Object.fromEntries(Object.entries(errors).map(([status, description]) => [status, failure(description)])),
    default: failure('400: the request is invalid. 503: try again later.'),
  };
}

function describe(endpoint: Endpoint): Schema {
  const { path, id, summary, isInternal, server, query, body, isBodyOptional, maxBodyBytes } = endpoint;
  const schema = { type: 'string' };
  const parameters = [
    ...Array.from(path.matchAll(/\{(\w+)\}/g), ([, name]) => ({ name, in: 'path', required: true, schema })),
    ...Object.entries(query).map(([name, parameter]) => {
      const { description, ...type } = parameter;
      return { name, in: 'query', description, required: isRequired(parameter), schema: type };
    }),
  ];
  return {
    operationId: id,
    summary,
    tags: [isInternal ? 'web page' : 'stable'],
    ...(server === 'evaluator' && { servers: [{ url: `http://localhost:8880${BASE}`, description: 'The evaluator' }] }),
    ...(parameters.length > 0 && { parameters }),
    ...(body !== undefined && {
      requestBody: {
        description: `At most ${maxBodyBytes / 1024} KiB.`,
        required: !isBodyOptional,
        content: json(toJsonSchema(body)),
      },
    }),
    responses: responsesOf(endpoint),
  };
}

const paths: Record<string, Schema> = {};
for (const endpoint of ENDPOINTS) {
  const { method, path } = endpoint;
  paths[path] = { ...paths[path], [method.toLowerCase()]: describe(endpoint) };
}

const WEBHOOK_HEADERS = {
  'Idempotency-Key': 'Identifies the message. A retry has the same key if it has the same body.',
  'webhook-id': 'With `signing`: the same value as `Idempotency-Key`.',
  'webhook-timestamp': 'With `signing`: the time of this attempt, in Unix seconds.',
  'webhook-signature': 'With `signing`: a Standard Webhooks signature for each secret, separated by spaces.',
};

const notification = {
  operationId: 'receiveNotification',
  summary: 'The notification that Tocsin posts to each URL in `webhook_configs`',
  tags: ['stable'],
  security: [{}],
  parameters: Object.entries(WEBHOOK_HEADERS).map(([name, description]) => {
    return { name, in: 'header', description, required: name === 'Idempotency-Key', schema: { type: 'string' } };
  }),
  requestBody: { required: true, content: json(types.ref('WebhookMessage')) },
  responses: {
    '2XX': { description: 'The notification is delivered.' },
    '4XX': { description: 'Tocsin tries again at the next `group_interval`, or after the `Retry-After` of a 429.' },
    '5XX': { description: 'Tocsin retries with backoff.' },
  },
};

export const openApi = {
  openapi: '3.1.0',
  info: { title: "Tocsin's own API", version: '1', license: { name: 'Apache-2.0', identifier: 'Apache-2.0' } },
  servers: [{ url: `http://localhost:9093${BASE}`, description: 'The notifier' }],
  security: [{}, { basic: [] }, { token: [] }],
  tags: [
    { name: 'stable', description: 'Later versions only add to it. Ignore fields and values that you do not know.' },
    { name: 'web page', description: 'It may change in any version.' },
  ],
  paths,
  webhooks: { notification: { post: notification } },
  components: {
    securitySchemes: {
      basic: { type: 'http', scheme: 'basic', description: 'If --web.config.file has users.' },
      token: { type: 'http', scheme: 'bearer', description: 'A token of --access.file.' },
    },
    responses: {
      Unauthorized: {
        description: 'The server requires a login, and the credentials are missing or wrong.',
        content: plainText,
      },
      Forbidden: {
        description: "The login lacks the role for this request, or the request's origin or host is not allowed.",
        content: plainText,
      },
    },
    schemas: Object.fromEntries(Object.entries(types.schemas).sort(([a], [b]) => (a < b ? -1 : 1))),
  },
};
