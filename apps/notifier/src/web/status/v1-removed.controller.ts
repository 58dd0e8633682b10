import { Controller, Delete, Get, Post, Req, Res } from '@nestjs/common';
import { Log } from '@tocsin/common/log/log';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { sendJson } from '@tocsin/http/server/error.filter';
import { getClientAddress, readJsonValue } from '@tocsin/http/server/rejected-request';
import { MIB, RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { RejectedAlertsService } from '../../ingest/rejected-alerts.service';
import { findLabelSets } from '../../ingest/rejected-requests';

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
  constructor(
    private readonly rejectedAlerts: RejectedAlertsService,
    private readonly log: Log,
  ) {}

  @Get(['status', 'receivers', 'alerts', 'silences', 'silence/:sid'])
  @Requires('viewer')
  get(@Res() reply: FastifyReply): void {
    this.answer(reply);
  }

  @Post('alerts')
  @Requires('sender', 'Sending alerts')
  // The response is always 410, but the body names the alerts that are lost.
  @RouteFlags({ maxBodyBytes: 4 * MIB })
  postAlerts(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.rejectedAlerts.report({
      sender: getClientAddress(request.raw),
      status: 410,
      reason: '/api/v1/alerts was removed; send alerts to /api/v2/alerts',
      labelSets: findLabelSets(readJsonValue(request.body)),
    });
    sendJson(reply, REMOVED, 410);
  }

  @Post('silences')
  @Requires('responder', 'Silencing')
  post(@Res() reply: FastifyReply): void {
    this.answer(reply);
  }

  @Delete('silence/:sid')
  @Requires('responder', 'Expiring a silence')
  delete(@Res() reply: FastifyReply): void {
    this.answer(reply);
  }

  private answer(reply: FastifyReply): void {
    const { method, url } = reply.request;
    this.log.warn('Request to the removed v1 API', { method, path: url });
    sendJson(reply, REMOVED, 410);
  }
}
