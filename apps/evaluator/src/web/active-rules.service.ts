import { Injectable } from '@nestjs/common';
import type { RelabelConfig } from '@tocsin/labels/relabel/relabel';
import type { AlertmanagerConfig } from '@tocsin/prometheus-config/prometheus-config';
import { ActiveFiles } from '../config/evaluator-files.loader';
import type { ActiveRules } from '../rules/active-rules';
import type { RuleGroup } from '../rules/rule-group';
import type { ExternalSettings } from '../rules/rule-template';
import { WebService } from './web.service';

/** Combines the files of the last reload with the external URL, which is known once the ports are open. */
@Injectable()
export class ActiveRulesService implements ActiveRules {
  constructor(
    private readonly active: ActiveFiles,
    private readonly web: WebService,
  ) {}

  get groups(): readonly RuleGroup[] {
    return this.active.groups;
  }

  get external(): ExternalSettings {
    return this.web.external();
  }

  get relabelConfigs(): readonly RelabelConfig[] {
    return this.active.config.alertRelabelConfigs;
  }

  get alertmanagers(): readonly AlertmanagerConfig[] {
    return this.active.config.alertmanagers;
  }
}
