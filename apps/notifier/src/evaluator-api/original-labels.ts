// Works back from the labels that an alert is notified with to those of its series. `alert_relabel_configs` can't be
// inverted, so the rule's series are relabeled instead, to see which one gives these labels.
import { unique } from '@tocsin/common/collections';
import { filterEntries } from '@tocsin/common/records';
import { type Labels, pickLabels } from '@tocsin/labels/label-set';
import { relabel } from '@tocsin/labels/relabel/relabel';
import { formatLabelNames } from '@tocsin/promql/condition';
import { printExpression } from '@tocsin/promql/print-expression';
import type { SendingConfig } from './prometheus.schema';
import { buildDataQueries, listSeriesLabels } from './rule-data';
import { type EvaluatedRule, hasLabels } from './rule-lookup';

/** The most series that are tried. If the wanted one isn't among them, the labels stay as they are. */
const MAX_CANDIDATES = 5_000;

/** A search for the labels that an alert had before relabeling. */
interface OriginalLabelsSearch {
  /** An instant query for the last hour's values of the labels that relabeling reads or writes. */
  readonly query: string;
  /** Returns the labels with the values of the first series that explains them, or unchanged if none does. */
  readonly choose: (candidates: readonly Labels[]) => Labels;
}

/** Plans the search. Null if relabeling writes none of these labels, or if the rule has no selectors. */
export function planOriginalLabelsSearch(
  rule: EvaluatedRule,
  labels: Labels,
  { externalLabels, relabelConfigs }: SendingConfig,
): OriginalLabelsSearch | null {
  const writing = relabelConfigs.filter(({ action }) => !/^(?:keep|drop|label)/.test(action));
  const ofSeries = listSeriesLabels(rule, labels);
  const relevant = writing.filter(({ targetLabel }) => Object.hasOwn(ofSeries, targetLabel));
  const written = pickLabels(
    labels,
    relevant.map(({ targetLabel }) => targetLabel),
  );
  const untouched = filterEntries(labels, (name) => !Object.hasOwn(written, name));
  const selector = buildDataQueries(rule, untouched)?.selectors[0];
  if (relevant.length === 0 || selector === undefined) return null;

  const names = unique(relevant.flatMap(({ sourceLabels, targetLabel }) => [...sourceLabels, targetLabel]));
  const recent = `last_over_time(${printExpression(selector)}[1h])`;
  const explainsLabels = (series: Labels): boolean => {
    const sent = relabel({ ...externalLabels, ...series, ...rule.labels, alertname: rule.name }, relevant);
    return sent !== null && hasLabels(sent, written);
  };
  return {
    query: `topk(${MAX_CANDIDATES}, count by (${formatLabelNames(names)}) (${recent}))`,
    choose(candidates) {
      const original = candidates.find(explainsLabels);
      return original === undefined ? labels : { ...untouched, ...original };
    },
  };
}
