import { Controller, Get, Param, Req } from '@nestjs/common';
import type { LastPush } from '@tocsin/api/pushes';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { getRequestPath } from '@tocsin/http/server/error.filter';
import { HttpReply } from '@tocsin/http/server/http-reply';
import { ProblemError } from '@tocsin/http/server/http.errors';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { encodeLabelName, encodePathSegment } from '@tocsin/http/server/path-segment';
import type { FastifyRequest } from 'fastify';
import { DatasourceClient } from './datasource.client';
import { EvaluatorClient } from './evaluator.client';

const SERIES_QUERY = {
  'match[]': { type: 'array', items: { type: 'string' }, description: 'A series selector.' },
  start: 'Start of the period.',
  end: 'End of the period.',
} as const;
const JSON_HEADERS = { 'Content-Type': 'application/json' };
const STRINGS = { type: 'array', items: { type: 'string' } };

/** Describes a route that forwards to `/api/v1/PATH` of the evaluator. */
function ForwardedOperation(path: string, facts: Pick<Operation, 'id' | 'query' | 'response'>): MethodDecorator {
  return Operation({
    ...facts,
    summary: `Forwards the request to the evaluator's \`/api/v1/${path}\``,
    isInternal: true,
    isForwarded: true,
  });
}

/**
 * Proxies the web UI's requests to an evaluator, which browsers may not be able to reach. Responds with 204 if there is
 * none, or if it is a Prometheus or vmalert that doesn't have the data.
 */
@Controller('api/tocsin/v1')
export class EvaluatorController {
  constructor(
    private readonly evaluator: EvaluatorClient,
    private readonly datasource: DatasourceClient,
  ) {}

  /** Lists the pushed groups of jobs whose last push is overdue. */
  @Get('pushes')
  @Requires('viewer')
  @Operation({
    id: 'listLatePushes',
    summary: 'Lists the jobs whose push of metrics is overdue',
    isInternal: true,
    response: 'LastPush[]',
  })
  pushes(): Promise<readonly LastPush[]> {
    return this.datasource.lastPushes();
  }

  @Get('rules')
  @Requires('viewer')
  @ForwardedOperation('rules', {
    id: 'listRules',
    response: 'Rules',
    query: {
      type: { type: 'string', enum: ['alert', 'record'], description: 'Only rules of this type.' },
      exclude_alerts: { type: 'boolean', description: 'Whether to leave out the alerts.' },
    },
  })
  rules(@Req() request: FastifyRequest): Promise<HttpReply> {
    return this.forwardQuery('rules', request);
  }

  @Get('rules/:group/:rule/evaluations')
  @Requires('viewer')
  @Operation({
    id: 'listEvaluations',
    summary: 'Lists the recent evaluations of a rule, given its IDs from `/api/v1/rules` (on either server)',
    isForwarded: true,
    response: 'RuleEvaluations',
  })
  evaluations(@Param('group') group: string, @Param('rule') rule: string): Promise<HttpReply> {
    return this.forward(`api/tocsin/v1/rules/${encodePathSegment(group)}/${encodePathSegment(rule)}/evaluations`);
  }

  @Get('metrics/query')
  @Requires('viewer')
  @ForwardedOperation('query', {
    id: 'query',
    response: 'InstantQueryData',
    query: { query: 'Required. PromQL.', time: 'Default: now.' },
  })
  query(@Req() request: FastifyRequest): Promise<HttpReply> {
    return this.forwardQuery('query', request);
  }

  @Get('metrics/query_range')
  @Requires('viewer')
  @ForwardedOperation('query_range', {
    id: 'queryRange',
    response: 'RangeQueryData',
    query: {
      query: 'Required. PromQL.',
      start: 'Required. Start of the period.',
      end: 'Required. End of the period.',
      step: 'Required. Such as `15s`.',
    },
  })
  queryRange(@Req() request: FastifyRequest): Promise<HttpReply> {
    return this.forwardQuery('query_range', request);
  }

  @Get('metrics/series')
  @Requires('viewer')
  @ForwardedOperation('series', { id: 'listSeries', response: 'Labels[]', query: SERIES_QUERY })
  listSeries(@Req() request: FastifyRequest): Promise<HttpReply> {
    return this.forwardQuery('series', request);
  }

  @Get('metrics/labels')
  @Requires('viewer')
  @ForwardedOperation('labels', { id: 'listLabelNames', response: STRINGS, query: SERIES_QUERY })
  listLabelNames(@Req() request: FastifyRequest): Promise<HttpReply> {
    return this.forwardQuery('labels', request);
  }

  @Get('metrics/metadata')
  @Requires('viewer')
  @ForwardedOperation('metadata', {
    id: 'listMetadata',
    response: { type: 'object' },
    query: { metric: 'Only of this metric.' },
  })
  listMetadata(@Req() request: FastifyRequest): Promise<HttpReply> {
    return this.forwardQuery('metadata', request);
  }

  @Get('metrics/targets')
  @Requires('viewer')
  @ForwardedOperation('targets', {
    id: 'listTargets',
    response: 'Targets',
    query: {
      state: { type: 'string', enum: ['active', 'dropped', 'any'], description: 'Only targets in this state.' },
    },
  })
  listTargets(@Req() request: FastifyRequest): Promise<HttpReply> {
    return this.forwardQuery('targets', request);
  }

  @Get('metrics/format_query')
  @Requires('viewer')
  @ForwardedOperation('format_query', {
    id: 'formatQuery',
    response: { type: 'string' },
    query: { query: 'Required. PromQL.' },
  })
  formatQuery(@Req() request: FastifyRequest): Promise<HttpReply> {
    return this.forwardQuery('format_query', request);
  }

  @Get('metrics/label/:name/values')
  @Requires('viewer')
  @ForwardedOperation('label/{name}/values', { id: 'listLabelValues', response: STRINGS, query: SERIES_QUERY })
  labelValues(@Param('name') name: string, @Req() request: FastifyRequest): Promise<HttpReply> {
    return this.forwardQuery(`label/${encodeLabelName(name)}/values`, request);
  }

  /** Forwards a request, with its query string, to `path` in the evaluator's Prometheus API. */
  private forwardQuery(path: string, request: FastifyRequest): Promise<HttpReply> {
    return this.forward(`api/v1/${path}${request.url.slice(getRequestPath(request).length)}`);
  }

  private async forward(path: string): Promise<HttpReply> {
    const response = await this.evaluator.get(path);
    switch (response.kind) {
      case 'response':
        return new HttpReply({ status: response.status, headers: JSON_HEADERS, body: response.body });
      case 'no evaluator':
        return new HttpReply({ status: 204 });
      case 'failed':
        throw new ProblemError({ kind: 'unavailable', message: response.reason });
    }
  }
}
