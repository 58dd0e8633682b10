import { Controller, Get, Inject, Res } from '@nestjs/common';
import type * as api from '@tocsin/api/silences';
import { sendJson } from '@tocsin/http/server/error.filter';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { FastifyReply } from 'fastify';
import { LastMatchesService } from '../../silences/last-matches.service';

/** `GET /api/tocsin/v1/silence-matches`: when each silence last matched an alert. */
@Controller('api/tocsin/v1/silence-matches')
export class SilenceMatchesController {
  constructor(@Inject(LastMatchesService) private readonly matches: Pick<LastMatchesService, 'all'>) {}

  @Get()
  async get(@Res() reply: FastifyReply): Promise<void> {
    const times = [...(await this.matches.all())].map(([id, ms]) => [id, formatRfc3339Millis(ms)] as const);
    sendJson(reply, Object.fromEntries(times) satisfies api.SilenceMatches);
  }
}
