import type { SetupProblem } from '@tocsin/api/health';
import { formatCount } from '@tocsin/common/format-count';
import { describeCorrection } from '@tocsin/state/instance/member-report';
import type { DifferingGroup } from '../../cluster/rule-versions';
import type { NeededRecording } from './needed-recordings';

export const NO_DATASOURCE_PROBLEM: SetupProblem = {
  kind: 'no-datasource',
  check: 'rules',
  status: 'critical',
  summary: 'No datasource',
  title: "Rules aren't evaluated, because there is no datasource",
  fix: 'set --datasource.url',
};

/** Pending, because the first file may be about to be deployed. */
export const NO_RULE_FILES_PROBLEM: SetupProblem = {
  kind: 'no-rule-files',
  check: 'rules',
  status: 'pending',
  summary: 'None loaded',
  title: 'No file matches --rule.file or rule_files',
  fix: 'correct the path, or add a *.yml file there and reload',
};

/** Pending, because the first sample may be about to arrive. */
export const NO_SAMPLES_PROBLEM: SetupProblem = {
  kind: 'no-samples',
  check: 'rules',
  status: 'pending',
  summary: 'No metrics yet',
  title: 'The built-in metrics store is empty',
  fix: 'set --datasource.url, or scrape or push metrics',
};

/** Cortex and Mimir treat a misspelled tenant as an empty one. */
export const EMPTY_DATASOURCE_PROBLEM: SetupProblem = {
  ...NO_SAMPLES_PROBLEM,
  title: 'The datasource has no metrics',
  fix: 'check --datasource.url and the tenant',
};

/** Reports the skipped recordings that alerts need. `missing` is null until the datasource has been asked for them. */
export function checkRecordings(missing: readonly NeededRecording[] | null): SetupProblem[] {
  const subject = { kind: 'recording-missing', check: 'rules', fix: 'set --remote-write.url' } as const;
  if (missing === null) {
    const title = 'Recording rules are skipped, and the datasource may lack their series';
    return [{ ...subject, status: 'pending', summary: 'Checking', title }];
  }
  const [first, ...others] = missing;
  if (first === undefined) return [];
  const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
  const title = `${first.alert} reads ${first.name}, a recording that Tocsin skips and the datasource lacks${more}`;
  return [{ ...subject, status: 'critical', summary: `${formatCount(missing.length, 'recording')} missing`, title }];
}

/** Reports the groups of which other evaluators have different versions. */
export function checkRuleVersions(differing: readonly DifferingGroup[]): SetupProblem[] {
  const first = differing.find(({ isOverdue }) => isOverdue) ?? differing[0];
  if (first === undefined) return [];
  const { name, file } = first.group;
  const more = differing.length === 1 ? '' : ` and of ${formatCount(differing.length - 1, 'other')}`;
  return [
    {
      kind: 'rules-differ',
      check: 'configuration',
      status: first.isOverdue ? 'critical' : 'pending',
      summary: 'Rules differ',
      title: `Evaluators have different versions of rule group ${name}${more}`,
      fix: `deploy the same ${file}, and reload`,
    },
  ];
}

/** Reports `PrometheusRule` resources whose rules aren't in effect. `isCurrent` is false while their API is unavailable. */
export function checkResources(errors: readonly { readonly text: string }[], isCurrent: boolean): SetupProblem[] {
  const subject = { kind: 'resources-not-loaded', check: 'configuration' } as const;
  if (errors.length > 0) {
    const title = "A Kubernetes resource is invalid, so its new rules aren't evaluated";
    const fix = describeCorrection(errors.map(({ text }) => text));
    return [{ ...subject, status: 'warning', summary: 'Invalid resource', title, fix }];
  }
  if (isCurrent) return [];
  const title = 'New PrometheusRule resources may be missing';
  return [{ ...subject, status: 'pending', summary: 'Unknown', title, fix: 'check access to the Kubernetes API' }];
}
