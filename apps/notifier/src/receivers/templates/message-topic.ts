import { unique } from '@tocsin/common/collections';
import { joinShown } from '@tocsin/common/format-count';
import { joinNonEmpty } from '@tocsin/common/text';
import { type Labels, labelValue, sortedNames } from '@tocsin/labels/label-set';
import { findTarget, formatTarget, isReporterLabel, listSiteLabels } from '@tocsin/labels/naming/alert-target';
import { isAttribute, NAMESPACE_LABELS, SCRAPE_LABELS } from '@tocsin/labels/naming/label-roles';
import type { NotifiedAlert } from '../../storage/notifications/notification-record';
import { getAlertName } from './alert-texts';
import { formatThousands, readFirst, toLine } from './message-alerts';

const MAX_NAME_LENGTH = 100;

/** How many alerts' targets are compared. The others need only have the same values in those labels. */
const MAX_COMPARED_ALERTS = 100;

/** With `group_by: ['...']`, every label is a group label, so a title has none if there are more than these. */
const MAX_GROUP_VALUES = 2;

/**
 * Returns what is wrong (`name`), where (`place`), and both as a phrase such as `DiskFull on db1 in eu1` (`topic`).
 * `labels` are those that all `alerts` share.
 */
export function describeTopic(
  alerts: readonly NotifiedAlert[],
  labels: Labels,
  groupLabels: Labels,
): Record<'name' | 'place' | 'topic', string> {
  const commonName = readFirst(labels, ['alertname']);
  const names = commonName === '' ? unique(alerts.map(getAlertName)).filter(Boolean) : [commonName];
  const name = joinShown([toLine(names[0] ?? 'Alert', MAX_NAME_LENGTH)], names.length);
  const { target, scope, isOnlySite } = describePlace(alerts.slice(0, MAX_COMPARED_ALERTS), labels, groupLabels);
  if (isOnlySite && alerts.length > 1 && names.length === 1) {
    // The alerts share at most a cluster, so say how far the problem has spread.
    const count = `${formatThousands(alerts.length)} alerts`;
    return {
      name,
      place: joinNonEmpty([count, scope], ' in '),
      topic: joinNonEmpty([`${name} (${count})`, scope], ' in '),
    };
  }
  return {
    name,
    place: joinNonEmpty([target, scope], ' in '),
    topic: joinNonEmpty([joinNonEmpty([name, target], ' on '), scope], ' in '),
  };
}

/** Returns as much of a target as the alerts share, and the `scope` around it, such as a namespace and a cluster. */
function describePlace(
  alerts: readonly NotifiedAlert[],
  labels: Labels,
  groupLabels: Labels,
): { target: string; scope: string; isOnlySite: boolean } {
  const read = (name: string): string => labelValue(labels, name) ?? '';
  const targets = alerts.map(findTarget);
  const isShared = (name = ''): boolean =>
    read(name) !== '' && targets.every(({ place, objects }) => name === place || objects.includes(name));
  const place = isShared(targets[0]?.place) ? targets[0]?.place : undefined;
  const objects = targets[0]?.objects.filter(isShared) ?? [];
  const isOnlyNamespace = objects.length === 0 && NAMESPACE_LABELS.includes(place ?? '');
  // A disk such as `/var` is no target without its host.
  const hasOnePlace = targets.every((one) => one.place === place);
  const target =
    hasOnePlace && !isOnlyNamespace ? toLine(formatTarget(labels, { place, objects }), MAX_NAME_LENGTH) : '';

  const sites = listSiteLabels(labels);
  const grouping = sortedNames(groupLabels).filter((name) => {
    if (sites.includes(name) || name === 'id' || isAttribute(name, read(name))) return false;
    if (target !== '' && (isShared(name) || (name !== 'namespace' && SCRAPE_LABELS.includes(name)))) return false;
    return !alerts.every((alert, at) => isReporterLabel(name, alert.labels, targets[at]!));
  });
  const scopes = [isOnlyNamespace ? [place!] : [], grouping.length <= MAX_GROUP_VALUES ? grouping : [], sites].flat();
  const values = scopes.map((name) => toLine(read(name), MAX_NAME_LENGTH));
  const words = target.split(/[ /]/);
  return {
    target,
    isOnlySite: target === '' && scopes.length === sites.length,
    scope: joinNonEmpty(
      unique(values).filter((value) => !words.includes(value)),
      ' ',
    ),
  };
}
