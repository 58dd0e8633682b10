// A matcher often fails even though the metric has the right label, because scraping, the rule, or relabeling has
// dropped or replaced that label on the way to the notifier.
import { unique } from '@tocsin/common/collections';
import { quote } from '@tocsin/go/text/quote';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { formatMatcher, type Matcher } from '@tocsin/labels/matchers/matcher';
import { listFailedMatchers } from '@tocsin/labels/matchers/near-miss';
import type { Expression } from '@tocsin/promql/ast';
import { findDroppingOperation } from '@tocsin/promql/dropped-label';
import { sentence } from '../sentence';
import type { Hint } from './hint';

/** A label that was dropped or changed on an alert's way to the notifier, and the cause. */
export interface LostLabel {
  readonly name: string;
  /** The values that the label had. There are several if the rule combines series, and none if they are unknown. */
  readonly values: readonly string[];
  /** A clause, such as `alert_relabel_configs drops the label team`. */
  readonly cause: string;
}

/** An alert's labels at each stage on its way to the notifier, as far as they are known. */
interface LabelStages {
  /** The names of the missing labels that the `metric_relabel_configs` of the alert's job would drop. */
  readonly droppedByJob: readonly string[];
  /** Some of the series that the rule reads. Empty if they are unknown. */
  readonly series: readonly Labels[];
  /** The rule's expression. Null if it is unknown. */
  readonly expression: Expression | null;
  /** The `labels` of the rule, whose values may be templates. */
  readonly ruleLabels: Labels;
  /** The labels before `alert_relabel_configs`. */
  readonly evaluated: Labels;
  /** The labels that the notifier received. */
  readonly received: Labels;
}

const EXPORTED = 'exported_';

/** These labels come from rules, so there is no reason to suspect that a series had them. */
const SET_BY_RULES: ReadonlySet<string> = new Set(['alertname', 'severity', 'priority']);

/** Lists the labels that an alert has lost. `missing` names the labels whose absence matters to the user. */
export function listLostLabels(stages: LabelStages, missing: readonly string[]): LostLabel[] {
  return [
    ...listRelabeled(stages),
    ...listLostInRule(stages),
    ...listEmptyTemplates(stages),
    ...listRenamedByScrape(stages.received),
    ...missing.flatMap((name) => guessLostLabel(name, stages) ?? []),
  ];
}

function listRelabeled({ evaluated, received }: LabelStages): LostLabel[] {
  return Object.entries(evaluated).flatMap(([name, value]) => {
    const newValue = labelValue(received, name);
    if (newValue === value) return [];
    const change =
      newValue === undefined ? `drops the label ${name}` : `changes ${name} from ${quote(value)} to ${quote(newValue)}`;
    return [{ name, values: [value], cause: `alert_relabel_configs ${change}` }];
  });
}

function listLostInRule({ series, expression, ruleLabels, evaluated }: LabelStages): LostLabel[] {
  const names = new Set(series.flatMap((labels) => Object.keys(labels)));
  return [...names].flatMap((name) => {
    const values = unique(series.map((labels) => labelValue(labels, name) ?? ''));
    const ownValue = labelValue(evaluated, name);
    if (ownValue === undefined) {
      const operation = expression && findDroppingOperation(expression, name);
      return operation ? [{ name, values, cause: `${operation} in the alert's rule drops the label ${name}` }] : [];
    }
    if (!Object.hasOwn(ruleLabels, name) || values.includes(ownValue)) return [];
    return [{ name, values, cause: `the alert's rule replaces the metric's label with ${name}=${quote(ownValue)}` }];
  });
}

function listEmptyTemplates({ ruleLabels, evaluated }: LabelStages): LostLabel[] {
  return Object.entries(ruleLabels)
    .filter(([name, template]) => template.includes('{{') && labelValue(evaluated, name) === undefined)
    .map(([name, template]) => ({ name, values: [], cause: `the rule sets ${name} to ${template}, which is empty` }));
}

function listRenamedByScrape(labels: Labels): LostLabel[] {
  return Object.entries(labels).flatMap(([exported, value]) => {
    if (!exported.startsWith(EXPORTED)) return [];
    const name = exported.slice(EXPORTED.length);
    const renamed = `scraping renamed the metric's label ${name} to ${exported}`;
    return [{ name, values: [value], cause: `${renamed}, because the job lacks honor_labels: true` }];
  });
}

/** Finds a step that would drop a label. It's a guess, because the labels before that step are unknown. */
function guessLostLabel(name: string, { droppedByJob, series, expression, received }: LabelStages): LostLabel | null {
  if (droppedByJob.includes(name)) {
    const job = labelValue(received, 'job') ?? '';
    const cause = `the metric_relabel_configs of job ${job} drop the label ${name} if a metric has it`;
    return { name, values: [], cause };
  }
  if (series.length > 0 || expression === null || SET_BY_RULES.has(name)) return null;
  const operation = findDroppingOperation(expression, name);
  return operation ? { name, values: [], cause: `${operation} in the alert's rule drops any ${name} label` } : null;
}

/** A list of matchers that fails only because of a lost label. */
interface LostMatch {
  /** For example, `needs team="db", and alert_relabel_configs drops the label team`. */
  readonly reason: string;
  /** False if the rule combines series with several values, so that only some of them would have matched. */
  readonly isCertain: boolean;
}

/** Explains the one matcher that an alert fails. Null if several fail, or if no lost label would have satisfied it. */
export function findLostMatch(
  matchers: readonly Matcher[],
  labels: Labels,
  lostLabels: readonly LostLabel[],
): LostMatch | null {
  if (lostLabels.length === 0) return null;
  const [failed, ...others] = listFailedMatchers(matchers, labels);
  if (failed === undefined || others.length > 0) return null;
  const lost = lostLabels.find(({ name, values }) => name === failed.name && values.some((one) => failed.matches(one)));
  if (lost === undefined) return null;
  return { reason: `needs ${formatMatcher(failed)}, and ${lost.cause}`, isCertain: lost.values.length === 1 };
}

/**
 * Appends the cause to a hint if one of its `missingLabels` was lost, which also makes a note a likely mistake. Returns
 * any other hint unchanged.
 */
export function addCause(hint: Hint, lostLabels: readonly LostLabel[]): Hint {
  const lost = lostLabels.find(({ name }) => hint.missingLabels?.includes(name));
  if (lost === undefined) return hint;
  const kind = hint.kind === 'note' || hint.kind === 'default route' ? 'no route' : hint.kind;
  return { ...hint, kind, clause: sentence`${hint.clause}; ${lost.cause}` };
}
