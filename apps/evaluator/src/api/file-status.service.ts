import { Injectable } from '@nestjs/common';
import type { ConfigState, Omissions } from '@tocsin/api/reloads';
import { LastReload } from '@tocsin/config/last-reload.service';
import type { ValueMap } from '@tocsin/go/maps';
import { ConfigLoader, ConfigOptions } from '../config/config.loader';
import { listJobsDroppingMetric, listJobsDroppingLabel } from '../config/dropping-jobs';
import { ActiveFiles } from '../config/evaluator-files.loader';
import { findUnlistedRuleFile } from '../config/unlisted-rule-file.loader';
import { isRuleUrl } from '../rules/rule-texts.loader';

/** Compares the configuration and rule files with what the evaluator runs. */
@Injectable()
export class FileStatusService {
  constructor(
    private readonly options: ConfigOptions,
    private readonly loader: ConfigLoader,
    private readonly active: ActiveFiles,
    private readonly lastReload: LastReload,
  ) {}

  async read(): Promise<ConfigState> {
    const changes = await this.loader.snapshot.listChanges();
    // A URL may contain a secret.
    const ruleFiles = this.active.files.rulePatterns.map((pattern) => (isRuleUrl(pattern) ? 'a URL' : pattern));
    return { ...this.lastReload.status, changes, ruleFiles };
  }

  async findOmissions({ alert, metric, label }: ValueMap): Promise<Omissions> {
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
