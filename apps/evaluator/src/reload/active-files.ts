import type { PrometheusConfig } from '@tocsin/prometheus-config/prometheus-config';
import type { LoadedResources } from '../kubernetes/rule-resources.loader';
import type { RuleGroup } from '../rules/rule-group';
import type { EvaluatorFiles } from './evaluator-files.loader';

/** The configuration and rules in use. Files and resources are replaced independently, so that an invalid file does not
 *  keep a change of a resource from taking effect. */
export class ActiveFiles {
  /** Those of files and resources. The same list until one of them is replaced. */
  groups: readonly RuleGroup[] = [];

  constructor(
    public files: EvaluatorFiles,
    public resources: LoadedResources,
  ) {
    this.replace({});
  }

  get config(): PrometheusConfig {
    return this.files.config;
  }

  replace({ files = this.files, resources = this.resources }): void {
    this.files = files;
    this.resources = resources;
    this.groups = [...files.groups, ...resources.groups];
  }
}
