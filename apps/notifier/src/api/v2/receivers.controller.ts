import { Controller, Get, Inject, Query as QueryOf, Res } from '@nestjs/common';
import { sendJsonPieces } from '@tocsin/http/server/json-slices.sender';
import type { FastifyReply } from 'fastify';
import { receiversJson } from './alert-json';
import { queryReceivers } from './alert-queries';
import { accepted, parseReceiverMatchers, type Query } from './alert-query.schema';
import { API_PARTS, type ApiParts } from './api-parts';

/** `GET /api/v2/receivers`: all receivers of the configuration, also those that no route uses. */
@Controller('api/v2/receivers')
export class ReceiversController {
  constructor(@Inject(API_PARTS) private readonly parts: ApiParts) {}

  @Get()
  get(@QueryOf() query: Query, @Res() reply: FastifyReply): Promise<void> {
    const { active, log, matcherMode } = this.parts;
    const matchers = accepted(parseReceiverMatchers(query, matcherMode), log);
    return sendJsonPieces(reply, receiversJson(queryReceivers(active.config.receivers, matchers)));
  }
}
