import { Controller, Get, Param, Req, Res } from '@nestjs/common';
import { pathOf, sendJson } from '@tocsin/http/server/error.filter';
import { pathPart, ProblemError } from '@tocsin/http/server/http.errors';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { DatasourceClient } from './datasource.client';
import { EvaluatorClient } from './evaluator.client';

/** Paths of Prometheus' API that the web page needs for its pages Query and Targets, below `/api/v1/`. */
const QUERIES = ['query', 'query_range', 'series', 'labels', 'metadata', 'targets', 'format_query'];

/** What the web page shows of an evaluator, because browsers may not reach it. Status 204: none is configured. */
@Controller('api/tocsin/v1')
export class EvaluatorController {
  constructor(
    private readonly evaluator: EvaluatorClient,
    private readonly datasource: DatasourceClient,
  ) {}

  /** Pushed groups whose last push is older than usual. */
  @Get('pushes')
  async pushes(@Res() reply: FastifyReply): Promise<void> {
    sendJson(reply, await this.datasource.lastPushes());
  }

  /** Has the parameters of Prometheus' `/api/v1/rules`. */
  @Get('rules')
  rules(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return this.forward(`api/v1/rules${searchOf(request)}`, reply);
  }

  /** The last evaluations of a rule. */
  @Get('rules/:group/:rule/evaluations')
  evaluations(@Param('group') group: string, @Param('rule') rule: string, @Res() reply: FastifyReply): Promise<void> {
    return this.forward(`api/tocsin/v1/rules/${pathPart(group)}/${pathPart(rule)}/evaluations`, reply);
  }

  /** Metrics of the evaluator's datasource, and the targets that it scrapes. */
  @Get(QUERIES.map((name) => `metrics/${name}`))
  metrics(@Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    const name = (request.routeOptions.url ?? '').replace(/^.*\//, '');
    return this.forward(`api/v1/${name}${searchOf(request)}`, reply);
  }

  @Get('metrics/label/:name/values')
  labelValues(@Param('name') name: string, @Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    return this.forward(`api/v1/label/${pathPart(name)}/values${searchOf(request)}`, reply);
  }

  private async forward(path: string, reply: FastifyReply): Promise<void> {
    const response = await this.evaluator.get(path);
    switch (response.kind) {
      case 'response':
        return void reply.status(response.status).type('application/json').send(response.body);
      case 'no evaluator':
        return void reply.status(204).send();
      case 'failed':
        throw new ProblemError({ kind: 'unavailable', message: response.reason });
    }
  }
}

function searchOf(request: FastifyRequest): string {
  return request.url.slice(pathOf(request).length);
}
