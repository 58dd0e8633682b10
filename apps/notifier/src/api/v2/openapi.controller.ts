import { Controller, Get, Inject, Req, Res } from '@nestjs/common';
import { pathOf, sendJson } from '@tocsin/http/server/error.filter';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { API_PARTS, type ApiParts } from './api-parts';
import document from './openapi.json';

/** `GET /api/v2/openapi.json`. Alertmanager has this document, but does not serve it. */
@Controller('api/v2/openapi.json')
export class OpenApiController {
  constructor(@Inject(API_PARTS) private readonly parts: ApiParts) {}

  @Get()
  get(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    const serverUrl = pathOf(request).replace(/\/openapi\.json\/?$/, '');
    const info = { ...document.info, version: this.parts.build.version };
    sendJson(reply, { ...document, info, servers: [{ url: serverUrl }] });
  }
}
