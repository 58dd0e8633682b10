import { ApiTypes, type Schema } from './api-types';
import { type Operation, OPERATIONS } from './operations';

export const BASE = '/api/tocsin/v1';

const types = new ApiTypes();

/** Of the body of an answer with status 200. */
export function answerSchema({ answer, server }: Operation): Schema | undefined {
  if (answer === undefined) return undefined;
  const data = schemaOf(answer);
  if (server === undefined) return data;
  const properties = { status: { const: 'success' }, data, warnings: { type: 'array', items: { type: 'string' } } };
  return { type: 'object', properties, required: ['status', 'data'] };
}

export function schemaOf(type: string | Schema): Schema {
  if (typeof type !== 'string') return type;
  return type.endsWith('[]') ? { type: 'array', items: types.ref(type.slice(0, -2)) } : types.ref(type);
}

const json = (schema: Schema) => ({ 'application/json': { schema } });
const plainText = { 'text/plain': { schema: { type: 'string' } } };
const jsonError = json({ type: 'object', properties: { error: { type: 'string' } }, required: ['error'] });

function responsesOf(operation: Operation): Schema {
  const { id, server, errors = {} } = operation;
  const schema = answerSchema(operation);
  const failure = (description: string) => ({
    description,
    content: { ...plainText, ...((server !== undefined || id === 'renderTemplate') && jsonError) },
  });
  const events = {
    description:
      'The event `hello` with `Hello`, then `changes` with `Changes`, and `ready` whenever the client is up to date.',
    content: { 'text/event-stream': { schema: { anyOf: [types.ref('Hello'), types.ref('Changes')] } } },
  };
  return {
    200: id === 'streamEvents' ? events : { description: 'Success.', ...(schema && { content: json(schema) }) },
    ...(server === 'forwarded' && { 204: { description: 'The notifier has no evaluator.' } }),
    ...Object.fromEntries(Object.entries(errors).map(([status, description]) => [status, failure(description)])),
    default: failure('400: the request is invalid. 503: try again later.'),
  };
}

function describe(operation: Operation): Schema {
  const { endpoint, id, summary, isInternal, server, query = {}, body, isBodyOptional } = operation;
  const schema = { type: 'string' };
  const parameters = [
    ...Array.from(endpoint.matchAll(/\{(\w+)\}/g), ([, name]) => ({ name, in: 'path', required: true, schema })),
    ...Object.entries(query).map(([name, description]) => {
      return { name, in: 'query', description, required: description.startsWith('Required.'), schema };
    }),
  ];
  return {
    operationId: id,
    summary,
    tags: [isInternal ? 'web page' : 'stable'],
    ...(server === 'evaluator' && { servers: [{ url: `http://localhost:8880${BASE}`, description: 'The evaluator' }] }),
    ...(parameters.length > 0 && { parameters }),
    ...(body !== undefined && { requestBody: { required: !isBodyOptional, content: json(schemaOf(body)) } }),
    responses: responsesOf(operation),
  };
}

const paths: Record<string, Schema> = {};
for (const operation of OPERATIONS) {
  const [method = '', path = ''] = operation.endpoint.split(' ');
  paths[path] = { ...paths[path], [method.toLowerCase()]: describe(operation) };
}

export const openApi = {
  openapi: '3.1.0',
  info: { title: "Tocsin's own API", version: '1', license: { name: 'Apache-2.0', identifier: 'Apache-2.0' } },
  servers: [{ url: `http://localhost:9093${BASE}`, description: 'The notifier' }],
  security: [{}, { basic: [] }],
  tags: [
    { name: 'stable', description: 'Later versions only add to it. Ignore fields and values that you do not know.' },
    { name: 'web page', description: 'It may change in any version.' },
  ],
  paths,
  components: {
    securitySchemes: { basic: { type: 'http', scheme: 'basic', description: 'If --web.config.file has users.' } },
    schemas: Object.fromEntries(Object.entries(types.schemas).sort(([a], [b]) => (a < b ? -1 : 1))),
  },
};
