import { labelValue } from '@tocsin/labels/label-set';
import type { NotifiedAlert } from '../../notifications/notification-record';
import { alertTarget } from './alert-target';

type Named = Pick<NotifiedAlert, 'labels' | 'annotations'>;

const MAX_ALERTS = 10;

/** Its alertname, or what happened. */
export function nameOf({ labels, annotations }: Named): string {
  const [summary = ''] = (labelValue(annotations, 'summary') ?? '').split('\n', 1);
  return labelValue(labels, 'alertname') || summary;
}

/** What is wrong and where, such as `DiskFull db1`, for the first alerts. Then `and 5 more`. */
export function namesOf(alerts: readonly Named[]): string[] {
  return firstNames(alerts.map(fullNameOf));
}

export function firstNames(all: readonly string[]): string[] {
  const names = [...new Set(all)];
  const more = names.length - MAX_ALERTS;
  return [...names.slice(0, MAX_ALERTS), ...(more > 0 ? [`and ${more} more`] : [])];
}

function fullNameOf(alert: Named): string {
  return [nameOf(alert), alertTarget(alert.labels)].filter(Boolean).join(' ') || 'alert';
}
