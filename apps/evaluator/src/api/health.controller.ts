import { Controller, Get } from '@nestjs/common';
import type { EvaluatorHealth } from '@tocsin/api/health';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { PrometheusApi } from '../web/prometheus-api.decorator';
import { EvaluatorHealthService } from './evaluator-health.service';

/** Serves the evaluator's part of the health checks to the notifiers. */
@Controller('api/tocsin/v1/rules')
@PrometheusApi()
export class HealthController {
  constructor(private readonly health: EvaluatorHealthService) {}

  @Get('health')
  @Requires('viewer')
  @Operation({
    id: 'getEvaluatorHealth',
    summary: 'Summarizes the targets, the rules, and the last reload',
    isInternal: true,
    response: 'EvaluatorHealth',
  })
  read(): Promise<EvaluatorHealth> {
    return this.health.read();
  }
}
