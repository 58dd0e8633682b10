import { createHash } from 'node:crypto';
import { type Labels, labelSetText, sortedNames } from '@tocsin/labels/label-set';
import type { Route } from './route';

/** Identity of a group: a hash of the route's id and the group labels, 24 hex digits. */
export function groupId(route: Pick<Route, 'id'>, groupLabels: Labels): string {
  const pairs = sortedNames(groupLabels).map((name) => [name, groupLabels[name]]);
  return createHash('sha256')
    .update(JSON.stringify([route.id, pairs]))
    .digest()
    .toString('hex', 0, 12);
}

/** Alertmanager's group key: `{}/{severity="critical"}:{alertname="x"}`. Groups of equal sibling routes have the
 *  same. */
export function groupKey(route: Pick<Route, 'key'>, groupLabels: Labels): string {
  return `${route.key}:${labelSetText(groupLabels)}`;
}

/** SHA-256 of a group key, hex: the deduplication key that receivers get. Source: Alertmanager, `notify.Key.Hash`. */
export function groupKeyHash(key: string): string {
  return createHash('sha256').update(key).digest('hex');
}
