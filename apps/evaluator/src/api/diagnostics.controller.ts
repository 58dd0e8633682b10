import { Controller, Get, Query } from '@nestjs/common';
import type { EvaluatorHealth } from '@tocsin/api/health';
import type { ConfigState, Omissions } from '@tocsin/api/reloads';
import type { ValueMap } from '@tocsin/go/maps';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { PrometheusApi } from '../web/prometheus-api.decorator';
import { EvaluatorHealthService } from './evaluator-health.service';
import { FileStatusService } from './file-status.service';

/** Serves the evaluator's part of the health checks and of `tocsin explain` to the notifiers. */
@Controller('api/tocsin/v1/rules')
@PrometheusApi()
export class DiagnosticsController {
  constructor(
    private readonly health: EvaluatorHealthService,
    private readonly files: FileStatusService,
  ) {}

  @Get('health')
  @Requires('viewer')
  @Operation({
    id: 'getEvaluatorHealth',
    summary: 'Summarizes the targets, the rules, and the last reload',
    isInternal: true,
    response: 'EvaluatorHealth',
  })
  readHealth(): Promise<EvaluatorHealth> {
    return this.health.read();
  }

  @Get('files')
  @Requires('viewer')
  @Operation({
    id: 'getRuleFiles',
    summary: 'Lists the files that were changed since the last reload',
    isInternal: true,
    response: 'ConfigState',
  })
  readFiles(): Promise<ConfigState> {
    return this.files.read();
  }

  @Get('omissions')
  @Requires('viewer')
  @Operation({
    id: 'getOmissions',
    summary: 'Finds a rule file, a metric, or a label that the configuration leaves out',
    isInternal: true,
    query: {
      alert: 'The name of an alert that has no rule.',
      metric: 'The name of a metric that has no series.',
      label: 'The name of a label that an alert lacks.',
    },
    response: 'Omissions',
  })
  findOmissions(@Query() query: ValueMap): Promise<Omissions> {
    return this.files.findOmissions(query);
  }
}
