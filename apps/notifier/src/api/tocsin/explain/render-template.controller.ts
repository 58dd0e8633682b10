import { Body, Controller, HttpCode, Inject, Post, Res } from '@nestjs/common';
import type * as api from '@tocsin/api/templates';
import { sendJson } from '@tocsin/http/server/error.filter';
import { badRequest, ProblemError } from '@tocsin/http/server/http.errors';
import { type JsonBody } from '@tocsin/http/server/json-body';
import { quote } from '@tocsin/go/text/quote';
import type { FastifyReply } from 'fastify';
import { RenderTemplateService } from '../../../explain/templates/render-template.service';
import { parseTemplateRequest } from './render-template.schema';

/** `POST /api/tocsin/v1/templates/render`: renders a template for given alerts. */
@Controller('api/tocsin/v1/templates/render')
export class RenderTemplateController {
  constructor(@Inject(RenderTemplateService) private readonly service: Pick<RenderTemplateService, 'render'>) {}

  @Post()
  @HttpCode(200)
  async post(@Body() body: JsonBody | undefined, @Res() reply: FastifyReply): Promise<void> {
    const parsed = parseTemplateRequest(body ?? undefined);
    if (!parsed.ok) throw new ProblemError(parsed.problem);
    const { request } = parsed;
    const rendered = await this.service.render(request);
    if (rendered === 'unknown receiver') throw badRequest(`unknown receiver ${quote(request.receiver ?? '')}`);
    if (rendered.ok) sendJson(reply, { text: rendered.text } satisfies api.RenderedTemplate);
    else sendJson(reply, { error: rendered.error } satisfies api.RenderedTemplate, 400);
  }
}
