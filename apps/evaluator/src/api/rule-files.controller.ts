import { Controller, Get } from '@nestjs/common';
import type { ConfigState } from '@tocsin/api/reloads';
import { LastReload } from '@tocsin/config/last-reload.service';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { ConfigLoader } from '../config/config.loader';
import { ActiveFiles } from '../config/evaluator-files.loader';
import { isRuleUrl } from '../rules/rule-texts.loader';
import { PrometheusApi } from '../web/prometheus-api.decorator';

/** Tells `tocsin explain` whether the evaluator runs what its files say. */
@Controller('api/tocsin/v1/rules')
@PrometheusApi()
export class RuleFilesController {
  constructor(
    private readonly loader: ConfigLoader,
    private readonly active: ActiveFiles,
    private readonly lastReload: LastReload,
  ) {}

  @Get('files')
  @Requires('viewer')
  @Operation({
    id: 'getRuleFiles',
    summary: 'Lists the files that were changed since the last reload',
    isInternal: true,
    response: 'ConfigState',
  })
  async read(): Promise<ConfigState> {
    const changes = await this.loader.snapshot.listChanges();
    // A URL may contain a secret.
    const ruleFiles = this.active.files.rulePatterns.map((pattern) => (isRuleUrl(pattern) ? 'a URL' : pattern));
    return { ...this.lastReload.status, changes, ruleFiles };
  }
}
