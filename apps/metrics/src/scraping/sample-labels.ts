import { ascending } from '@tocsin/common/order';
import { hasEntries } from '@tocsin/common/records';
import { quote } from '@tocsin/go/text/quote';
import {
  isValidLabelName,
  isValidMetricName,
  type Labels,
  createLabels,
  labelValue,
  withoutEmpty,
} from '@tocsin/labels/label-set';
import { relabel } from '@tocsin/labels/relabel/relabel';
import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import { type ScrapeError, scrapeError } from './scrape.client';

const NAME = '__name__';
const EXPORTED = 'exported_';

/**
 * The labels to store a sample with. `dropped` means that `metric_relabel_configs` dropped it; `invalid` fails the
 * scrape.
 */
type StoredLabels =
  | { readonly kind: 'labels'; readonly labels: Labels }
  | { readonly kind: 'dropped' }
  | { readonly kind: 'invalid'; readonly error: ScrapeError };

type Settings = Pick<
  ScrapeConfig,
  'honorLabels' | 'metricRelabelConfigs' | 'nameMode' | 'labelLimit' | 'labelNameLengthLimit' | 'labelValueLengthLimit'
>;

/**
 * Applies target labels, `honor_labels`, relabeling, and label limits to a scraped sample. Source: Prometheus's
 * `scrape.mutateSampleLabels`.
 */
export function buildStoredLabels(sample: Labels, target: Labels, settings: Settings): StoredLabels {
  const own = settings.honorLabels ? { ...target, ...sample } : withTargetLabels(sample, target);
  const relabelled = relabel(own, settings.metricRelabelConfigs);
  if (relabelled === null) return { kind: 'dropped' };
  const labels = withoutEmpty(relabelled);
  if (!hasEntries(labels)) return { kind: 'dropped' };
  const error = validateLabels(labels, settings);
  return error === null ? { kind: 'labels', labels } : { kind: 'invalid', error };
}

/** Adds the target's labels. Sample labels with the same name get the prefix `exported_`. */
function withTargetLabels(sample: Labels, target: Labels): Labels {
  const both = { ...sample, ...target };
  const conflicts = Object.keys(target).filter((name) => labelValue(sample, name));
  if (conflicts.length === 0) return both;
  const merged = new Map(Object.entries(both));
  // Rename the shortest first, as Prometheus does, because a renamed label may collide with another one.
  for (const name of conflicts.sort(ascending('length'))) {
    let renamed = EXPORTED + name;
    while (merged.get(renamed)) renamed = EXPORTED + renamed;
    merged.set(renamed, sample[name]!);
  }
  return createLabels(merged);
}

function validateLabels(labels: Labels, settings: Settings): ScrapeError | null {
  const metric = labelValue(labels, NAME);
  if (metric === undefined) return scrapeError(`missing metric name (${NAME} label)`);
  const names = Object.keys(labels);
  const invalid = names.find((name) => !isValidLabelName(name, settings.nameMode));
  if (invalid !== undefined) {
    return scrapeError(`invalid label name ${quote(invalid)} of metric ${shortened(metric)}`);
  }
  if (settings.nameMode === 'classic' && !isValidMetricName(metric, 'classic')) {
    return scrapeError(`invalid metric name ${quote(metric)}`);
  }
  const exceeded = exceededLimit(labels, names, metric, settings);
  return exceeded === null ? null : scrapeError(exceeded, 'labels');
}

/** Source: Prometheus `scrape.verifyLabelLimits`. Lengths are in bytes. */
function exceededLimit(labels: Labels, names: readonly string[], metric: string, settings: Settings): string | null {
  const { labelLimit, labelNameLengthLimit: nameLimit, labelValueLengthLimit: valueLimit } = settings;
  if (labelLimit + nameLimit + valueLimit === 0) return null;
  const of = `metric: ${shortened(metric)}`;
  if (labelLimit > 0 && names.length > labelLimit) {
    return `label_limit exceeded (${of}, number of labels: ${names.length}, limit: ${labelLimit})`;
  }
  if (nameLimit === 0 && valueLimit === 0) return null;
  for (const name of names) {
    const length = Buffer.byteLength(name);
    const named = `${of}, label name: ${shortened(name)}`;
    if (nameLimit > 0 && length > nameLimit) {
      return `label_name_length_limit exceeded (${named}, length: ${length}, limit: ${nameLimit})`;
    }
    const value = labels[name]!;
    const valueLength = Buffer.byteLength(value);
    if (valueLimit > 0 && valueLength > valueLimit) {
      const start = quote(shortened(value));
      return `label_value_length_limit exceeded (${named}, value: ${start}, length: ${valueLength}, limit: ${valueLimit})`;
    }
  }
  return null;
}

function shortened(text: string): string {
  return Array.from(text.slice(0, 100)).slice(0, 50).join('');
}
