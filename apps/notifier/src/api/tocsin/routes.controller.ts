import { Controller, Get, Inject, Res } from '@nestjs/common';
import { sendJson } from '@tocsin/http/server/error.filter';
import type { FastifyReply } from 'fastify';
import { API_PARTS, type ApiParts } from '../v2/api-parts';
import { routesJson } from './routes-json';

/** `GET /api/tocsin/v1/routes`: the routing tree with its numbers of groups and alerts, and the time intervals. */
@Controller('api/tocsin/v1/routes')
export class RoutesController {
  constructor(@Inject(API_PARTS) private readonly parts: Pick<ApiParts, 'active' | 'clock'>) {}

  @Get()
  get(@Res() reply: FastifyReply): void {
    const { config, groups } = this.parts.active;
    sendJson(reply, routesJson(config, groups, this.parts.clock.nowMs()));
  }
}
