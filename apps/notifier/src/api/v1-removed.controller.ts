import { Controller, Delete, Get, Inject, Post, Req, Res } from '@nestjs/common';
import { sendJson } from '@tocsin/http/server/error.filter';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { API_PARTS, type ApiParts } from './v2/api-parts';

/** Source: Alertmanager, `api/v1_deprecation_router.go`. */
const REMOVED = {
  status: 'deprecated',
  error:
    'The Alertmanager v1 API was deprecated in version 0.16.0 and is removed as of version 0.27.0' +
    ' - please use the equivalent route in the v2 API',
};

/** `/api/v1`, which Alertmanager has removed. Old clients get an error that names the new API. */
@Controller('api/v1')
export class V1RemovedController {
  constructor(@Inject(API_PARTS) private readonly parts: Pick<ApiParts, 'log'>) {}

  @Get(['status', 'receivers', 'alerts', 'silences', 'silence/:sid'])
  get(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.answer(request, reply);
  }

  @Post(['alerts', 'silences'])
  post(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.answer(request, reply);
  }

  @Delete('silence/:sid')
  delete(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.answer(request, reply);
  }

  private answer({ method, url }: FastifyRequest, reply: FastifyReply): void {
    this.parts.log.warn('Request to the removed v1 API', { method, path: url });
    sendJson(reply, REMOVED, 410);
  }
}
