// Reads the endpoints of Tocsin's own API from the decorators of their routes.
import { ROUTE_ARGS_METADATA } from '@nestjs/common/constants';
import { FASTIFY_ROUTE_CONFIG_METADATA } from '@nestjs/platform-fastify/constants';
import { mapValues } from '@tocsin/common/records';
import { BodyPipe, QueryPipe } from '@tocsin/http/requests/request.pipe';
import { type Operation, OPERATION_METADATA, type QueryParameter } from '@tocsin/http/server/operation.decorator';
import { DEFAULT_MAX_BODY_BYTES, type RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type * as z from 'zod';
import { evaluatorRoutes, notifierRoutes, type Route } from '../routes';

export const BASE = '/api/tocsin/v1';

/** An operation, with the facts that follow from the other decorators of its route. */
export interface Endpoint extends Operation {
  readonly method: string;
  /** The path below `BASE`, such as `/groups/{id}/acknowledgement`. */
  readonly path: string;
  readonly server: 'notifier' | 'evaluator';
  readonly query: Readonly<Record<string, QueryParameter>>;
  readonly isBodyOptional: boolean;
  readonly maxBodyBytes: number;
}

/** Returns the described routes of both servers, sorted by path and method. */
export function listEndpoints(): Endpoint[] {
  const endpoints = [
    ...notifierRoutes().flatMap((route) => toEndpoint(route, 'notifier') ?? []),
    ...evaluatorRoutes().flatMap((route) => toEndpoint(route, 'evaluator') ?? []),
  ];
  const toSortKey = ({ path, method }: Endpoint): string => `${path} ${method}`;
  return endpoints.sort((a, b) => (toSortKey(a) < toSortKey(b) ? -1 : 1));
}

/** Returns null if the route has no `@Operation`. */
export function toEndpoint(route: Route, server: Endpoint['server']): Endpoint | null {
  const { method, controller, handlerName } = route;
  const handler: object = controller.prototype[handlerName];
  const operation: Operation | undefined = Reflect.getMetadata(OPERATION_METADATA, handler);
  if (operation === undefined) return null;
  const flags: RouteFlags = Reflect.getMetadata(FASTIFY_ROUTE_CONFIG_METADATA, handler) ?? {};
  const parameters: Record<string, { pipes: unknown[] }> =
    Reflect.getMetadata(ROUTE_ARGS_METADATA, controller, handlerName) ?? {};
  const pipes = Object.values(parameters).flatMap((parameter) => parameter.pipes);
  const bodyPipe = pipes.find((pipe) => pipe instanceof BodyPipe);
  const queryPipe = pipes.find((pipe) => pipe instanceof QueryPipe);
  const body = operation.body ?? bodyPipe?.schema;
  return {
    ...operation,
    method,
    path: route.path
      .slice(BASE.length)
      .replace(/:(\w+)/g, '{$1}')
      .replace(/\/$/, ''),
    server,
    query: operation.query
      ? mapValues(operation.query, toParameter)
      : mapValues(queryPipe?.schema.shape ?? {}, describeParameter),
    ...(body !== undefined && { body }),
    isBodyOptional: bodyPipe?.options.isOptional ?? false,
    maxBodyBytes: flags.maxBodyBytes ?? DEFAULT_MAX_BODY_BYTES,
  };
}

function toParameter(declared: string | QueryParameter): QueryParameter {
  return typeof declared === 'string' ? { type: 'string', description: declared } : declared;
}

function describeParameter(schema: z.ZodType): QueryParameter {
  const parameter: QueryParameter = { type: 'string', ...schema.meta(), description: schema.description ?? '' };
  const needsPrefix = !schema.safeParse(undefined).success && !isRequired(parameter);
  return needsPrefix ? { ...parameter, description: `Required. ${parameter.description}`.trim() } : parameter;
}

/** Returns whether the description of a query parameter marks it as required. */
export function isRequired({ description }: QueryParameter): boolean {
  return description.startsWith('Required.');
}

/** Returns whether a test can send a request to the endpoint without knowing any ID, parameter, or body. */
export function needsNoInput({ method, path, query }: Endpoint): boolean {
  return method === 'GET' && !path.includes('{') && !Object.values(query).some(isRequired);
}
