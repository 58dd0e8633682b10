import type { Route } from '@tocsin/api/routes';
import { countEach } from '@tocsin/common/collections';
import { listRouteIds } from '../../live/alert-properties';
import type { AlertsAndGroups } from '../../live/snapshot';

/** Lists the settings in which a route differs from its parent. For the root route, it lists all of them. */
export function listRouteSettings(route: Route, parent: Route | null): string[] {
  const settings: string[] = [];
  if (parent === null || route.groupBy.join() !== parent.groupBy.join()) settings.push(groupByText(route.groupBy));
  if (route.groupWait !== parent?.groupWait) settings.push(`group_wait ${route.groupWait}`);
  if (route.groupInterval !== parent?.groupInterval) settings.push(`group_interval ${route.groupInterval}`);
  if (route.repeatInterval !== parent?.repeatInterval) settings.push(`repeat_interval ${route.repeatInterval}`);
  if (route.muteTimeIntervals.length > 0) settings.push(`muted: ${route.muteTimeIntervals.join(', ')}`);
  if (route.activeTimeIntervals.length > 0) settings.push(`active: ${route.activeTimeIntervals.join(', ')}`);
  if (route.continue) settings.push('continue');
  return settings;
}

function groupByText(groupBy: readonly string[]): string {
  if (groupBy.length === 0) return 'group_by: []';
  return groupBy[0] === '...' ? "group_by: ['...']" : `group_by: ${groupBy.join(', ')}`;
}

/** Counts the firing alerts by route ID, in the same way as the `@route` filter. */
export function countByRoute({ alerts, groups }: AlertsAndGroups): ReadonlyMap<string, number> {
  return countEach(alerts.flatMap((alert) => listRouteIds(alert, groups)));
}
