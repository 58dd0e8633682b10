import { Body, Controller, HttpCode, Inject, Post, Res } from '@nestjs/common';
import type { Clock } from '@tocsin/common/time/clock';
import { sendJsonText } from '@tocsin/http/server/error.filter';
import { badRequest } from '@tocsin/http/server/http.errors';
import type { JsonBody } from '@tocsin/http/server/json-body';
import type { FastifyReply } from 'fastify';
import { PreviewClient } from './preview.client';
import { parseSimulateRequest } from './simulate.schema';

export interface SimulateParts {
  readonly clock: Pick<Clock, 'nowMs'>;
}

export const SIMULATE_PARTS = Symbol('SimulateParts');

/** `POST /api/tocsin/v1/simulate`: which notifications given alerts and silences would cause. */
@Controller('api/tocsin/v1/simulate')
export class SimulateController {
  constructor(
    @Inject(PreviewClient) private readonly preview: Pick<PreviewClient, 'simulate'>,
    @Inject(SIMULATE_PARTS) private readonly parts: SimulateParts,
  ) {}

  @Post()
  @HttpCode(200)
  async post(@Body() body: JsonBody | undefined, @Res() reply: FastifyReply): Promise<void> {
    const parsed = parseSimulateRequest(body ?? undefined, this.parts.clock.nowMs());
    if (!parsed.ok) throw badRequest(parsed.error);
    const { config, scenario } = parsed.value;
    const answer = await this.preview.simulate(config, scenario);
    if (!answer.ok) throw badRequest(answer.error);
    sendJsonText(reply, `${answer.json}\n`);
  }
}
