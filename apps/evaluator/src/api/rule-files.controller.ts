import { Controller, Get, Query } from '@nestjs/common';
import type { ConfigState, Omissions } from '@tocsin/api/reloads';
import { LastReload } from '@tocsin/config/last-reload.service';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { ConfigLoader, ConfigOptions } from '../config/config.loader';
import { listJobsDroppingMetric, listJobsDroppingLabel } from '../config/dropping-jobs';
import { ActiveFiles } from '../config/evaluator-files.loader';
import { findUnlistedRuleFile } from '../config/unlisted-rule-file.loader';
import { isRuleUrl } from '../rules/rule-texts.loader';
import { PrometheusApi } from '../web/prometheus-api.decorator';

/** Tells `tocsin explain` whether the evaluator runs what its files say, and what they leave out. */
@Controller('api/tocsin/v1/rules')
@PrometheusApi()
export class RuleFilesController {
  constructor(
    private readonly options: ConfigOptions,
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
  async findOmissions(@Query() { alert, metric, label }: Readonly<Record<string, unknown>>): Promise<Omissions> {
    const { config, rulePatterns } = this.active.files;
    const patterns = rulePatterns.filter((pattern) => !isRuleUrl(pattern));
    const jobs = config.scraping?.configs ?? [];
    return {
      ruleFile: typeof alert === 'string' ? await findUnlistedRuleFile(alert, patterns, this.options.configFile) : null,
      droppingJobs: [
        ...(typeof metric === 'string' ? listJobsDroppingMetric(metric, jobs) : []),
        ...(typeof label === 'string' ? listJobsDroppingLabel(label, jobs) : []),
      ],
    };
  }
}
