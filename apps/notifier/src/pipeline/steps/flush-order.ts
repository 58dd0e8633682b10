import { compareBytes } from '@tocsin/go/text/strings';
import { compareLabelSets, type Labels, labelValue } from '@tocsin/labels/label-set';

/** Order of alerts in a notification: by `job`, then `instance`, then label set. Alerts without `job` or `instance`
 *  come last. Source: Alertmanager, `types.AlertSlice`. */
export function flushOrder(a: { readonly labels: Labels }, b: { readonly labels: Labels }): number {
  return (
    compareBy('job', a.labels, b.labels) ||
    compareBy('instance', a.labels, b.labels) ||
    compareLabelSets(a.labels, b.labels)
  );
}

function compareBy(name: string, a: Labels, b: Labels): number {
  const valueA = labelValue(a, name);
  const valueB = labelValue(b, name);
  if (valueA === valueB) return 0;
  if (valueA === undefined) return 1;
  if (valueB === undefined) return -1;
  return compareBytes(valueA, valueB);
}
