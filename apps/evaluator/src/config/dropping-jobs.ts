import { type RelabelConfig, relabel } from '@tocsin/labels/relabel/relabel';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';

type Job = Pick<ScrapeConfig, 'jobName' | 'metricRelabelConfigs'>;

/**
 * Returns the names of the jobs whose `metric_relabel_configs` drop a metric by its name. A `keep` rule drops the
 * metrics of all other jobs too, so it counts only if no job would keep the metric.
 */
export function listJobsDroppingMetric(metric: string, jobs: readonly Job[]): string[] {
  const dropsWith = ({ metricRelabelConfigs }: Job, actions: readonly RelabelConfig['action'][]): boolean => {
    const byName = metricRelabelConfigs.filter(({ action, sourceLabels }) => {
      return actions.includes(action) && sourceLabels.join() === '__name__';
    });
    return relabel({ __name__: metric }, byName) === null;
  };
  const isDroppedByAll = jobs.every((job) => dropsWith(job, ['drop', 'keep']));
  return jobs.filter((job) => isDroppedByAll || dropsWith(job, ['drop'])).map(({ jobName }) => jobName);
}

/**
 * Returns the names of the jobs whose `metric_relabel_configs` drop a label with `labeldrop`. A `labelkeep` rule
 * doesn't count, because it also drops every label that no metric has.
 */
export function listJobsDroppingLabel(label: string, jobs: readonly Job[]): string[] {
  const dropsLabel = ({ metricRelabelConfigs }: Job): boolean => {
    const rules = metricRelabelConfigs.filter(({ action }) => action === 'labeldrop');
    return !Object.hasOwn(relabel({ [label]: 'any' }, rules) ?? {}, label);
  };
  return jobs.filter(dropsLabel).map(({ jobName }) => jobName);
}
