import { Controller, Get, Query } from '@nestjs/common';
import type { ConfigState, Omissions } from '@tocsin/api/reloads';
import type { ValueMap } from '@tocsin/go/maps';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { PrometheusApi } from '../web/prometheus-api.decorator';
import { FileStatusService } from './file-status.service';

/** Tells `tocsin explain` whether the evaluator runs what its files say, and what they leave out. */
@Controller('api/tocsin/v1/rules')
@PrometheusApi()
export class RuleFilesController {
  constructor(private readonly files: FileStatusService) {}

  @Get('files')
  @Requires('viewer')
  @Operation({
    id: 'getRuleFiles',
    summary: 'Lists the files that were changed since the last reload',
    isInternal: true,
    response: 'ConfigState',
  })
  read(): Promise<ConfigState> {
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
