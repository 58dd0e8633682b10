import { NO_DATA } from './alert';
import { type Labels, createLabels, NO_LABELS } from './label-set';

/** The name that version 0.3 used for `NO_DATA`. */
const OLD_NO_DATA = 'no_data';

/**
 * Converts an alert to or from its stored form by swapping the annotation names `tocsin_no_data` and `no_data`. Returns
 * the same object if the alert has neither.
 *
 * Stored state and queued messages keep version 0.3's name, `no_data`, so that old and new versions can read each
 * other's data during a rolling upgrade. If a user has an annotation called `no_data`, it is stored as
 * `tocsin_no_data`, so that the two don't collide. Swapping twice restores the alert.
 */
export function swapNoDataNames<T extends { readonly annotations?: Labels }>(alert: T): T {
  const { annotations = NO_LABELS } = alert;
  if (annotations[NO_DATA] === undefined && annotations[OLD_NO_DATA] === undefined) return alert;
  const pairs = Object.entries(annotations).map(([name, value]) => [swapName(name), value] as const);
  return { ...alert, annotations: createLabels(pairs) };
}

function swapName(name: string): string {
  if (name === NO_DATA) return OLD_NO_DATA;
  return name === OLD_NO_DATA ? NO_DATA : name;
}
