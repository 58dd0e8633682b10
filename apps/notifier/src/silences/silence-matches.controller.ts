import { Controller, Get, Res } from '@nestjs/common';
import type { SilenceMatches } from '@tocsin/api/silences';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { FastifyReply } from 'fastify';
import { sendJson } from '@tocsin/http/server/error.filter';
import { LastMatchesService } from './last-matches.service';

@Controller('api/tocsin/v1')
export class SilenceMatchesController {
  constructor(private readonly matches: LastMatchesService) {}

  /** When each silence last matched an alert. */
  @Get('silence-matches')
  async silenceMatches(@Res() reply: FastifyReply): Promise<void> {
    const times = [...(await this.matches.all())].map(([id, ms]) => [id, formatRfc3339Millis(ms)] as const);
    sendJson(reply, Object.fromEntries(times) satisfies SilenceMatches);
  }
}
