import { applyDecorators, HttpCode, SetMetadata } from '@nestjs/common';

/** The name of a type in `libs/api`, such as `Cluster` or `LastPush[]`, a zod schema, or a JSON Schema. */
export type PayloadType = string | object;

/** The JSON Schema of a query parameter, with its description. */
export interface QueryParameter {
  readonly description: string;
  readonly type: 'string' | 'integer' | 'boolean' | 'array';
  readonly [keyword: string]: unknown;
}

/**
 * The description of a route of Tocsin's own API.
 *
 * The OpenAPI description and the table in docs/reference/api.md are generated from it, and from the route's method,
 * path, flags, and pipes.
 */
export interface Operation {
  /** OpenAPI's `operationId`, unique in the API. Generated clients use it as a function name. */
  readonly id: string;
  readonly summary: string;
  /** The route is made for the web UI, and may change in any version. */
  readonly isInternal?: true;
  /** Whether the notifier proxies this request to the rule evaluator instead of handling it itself. */
  readonly isForwarded?: true;
  /**
   * The query parameters by name. Any string needs only its description. Begin a description with "Required." if the
   * parameter is. Default: those in the route's `QueryPipe`, whose `meta` has the fields of a `QueryParameter`.
   */
  readonly query?: Readonly<Record<string, string | QueryParameter>>;
  /** Default: the schema of the route's `BodyPipe`. */
  readonly body?: PayloadType;
  /** The type of a successful response's body, without Prometheus's `{status, data}` envelope. Default: no body. */
  readonly response?: PayloadType;
  /** For a response that is text instead of JSON: its media type, such as `text/calendar`. */
  readonly textType?: string;
  /** For a response of server-sent events: their order, and the types of their data. */
  readonly events?: { readonly description: string; readonly types: readonly PayloadType[] };
  /** What each error status means, apart from the usual 400, 401, 403, and 503. */
  readonly errors?: Readonly<Record<number, string>>;
  /** Whether errors may be Prometheus-style JSON with an `error` field, instead of plain text. */
  readonly hasJsonErrors?: true;
}

export const OPERATION_METADATA = Symbol('Operation');

/**
 * Describes a route of Tocsin's own API. The route responds with status 200, even to `POST`, where NestJS's default is
 * 201.
 */
export function Operation(operation: Operation): MethodDecorator {
  return applyDecorators(SetMetadata(OPERATION_METADATA, operation), HttpCode(200));
}
