import { compareBytes } from '@tocsin/go/text/strings';
import { compareFlattenedLabelSets, flattenLabels, type Labels, labelValue } from '@tocsin/labels/label-set';

interface Labeled {
  readonly labels: Labels;
}

/** What the order reads of an alert. */
interface SortKey<Item extends Labeled = Labeled> {
  readonly alert: Item;
  readonly job: string | undefined;
  readonly instance: string | undefined;
  /** The result of `flattenLabels`. Null until a comparison needs it. */
  flattened: readonly string[] | null;
}

/**
 * Orders the alerts of a notification by `job`, then `instance`, then label set. Alerts without `job` or `instance`
 * come last. Source: Alertmanager's `types.AlertSlice`.
 */
export function compareFlushOrder(a: Labeled, b: Labeled): number {
  return compareKeys(toSortKey(a), toSortKey(b));
}

/**
 * Returns the alerts in the order of `compareFlushOrder`. It reads each alert's labels once rather than in every
 * comparison, because all other groups wait while a large one is sorted.
 */
export function sortInFlushOrder<Item extends Labeled>(alerts: readonly Item[]): Item[] {
  const keys = alerts.map(toSortKey).sort(compareKeys);
  return keys.map(({ alert }) => alert);
}

function toSortKey<Item extends Labeled>(alert: Item): SortKey<Item> {
  const { labels } = alert;
  return { alert, job: labelValue(labels, 'job'), instance: labelValue(labels, 'instance'), flattened: null };
}

function compareKeys(a: SortKey, b: SortKey): number {
  const byTarget = compareValues(a.job, b.job) || compareValues(a.instance, b.instance);
  if (byTarget !== 0) return byTarget;
  a.flattened ??= flattenLabels(a.alert.labels);
  b.flattened ??= flattenLabels(b.alert.labels);
  return compareFlattenedLabelSets(a.flattened, b.flattened);
}

function compareValues(a: string | undefined, b: string | undefined): number {
  if (a === b) return 0;
  if (a === undefined) return 1;
  if (b === undefined) return -1;
  return compareBytes(a, b);
}
