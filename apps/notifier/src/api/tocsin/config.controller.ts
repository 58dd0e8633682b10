import { Controller, Get, Inject, Res } from '@nestjs/common';
import type * as api from '@tocsin/api/config';
import { sendJson } from '@tocsin/http/server/error.filter';
import type { FastifyReply } from 'fastify';
import { API_PARTS, type ApiParts } from '../v2/api-parts';

/** `/api/tocsin/v1/config`: the running configuration and its warnings. */
@Controller('api/tocsin/v1/config')
export class ConfigController {
  constructor(@Inject(API_PARTS) private readonly parts: Pick<ApiParts, 'active'>) {}

  @Get()
  get(@Res() reply: FastifyReply): void {
    const { original, hash } = this.parts.active.config;
    sendJson(reply, { config: original(), hash: String(hash) } satisfies api.RunningConfig);
  }

  @Get('lint')
  lint(@Res() reply: FastifyReply): void {
    const { lint } = this.parts.active.config;
    const findings = lint.map(({ code, file, line, column, message }) => ({
      code,
      ...(file !== undefined && { file }),
      line,
      column,
      message,
    }));
    sendJson(reply, { findings } satisfies api.ConfigLint);
  }
}
