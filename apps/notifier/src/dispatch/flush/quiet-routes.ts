import { ascending } from '@tocsin/common/order';
import { type GroupIndex, readFlushId } from '../groups';

/**
 * Returns the due flushes that overtake a backlog, so that a flood delays only its own route. Those of the route with
 * the fewest due flushes come first, and those of the busiest route are left out (ADR 74).
 *
 * `dueIds` are IDs of the flush queue, so they include early flushes, such as the later steps of an escalation.
 */
export function selectQuietRoutes(dueIds: readonly string[], groups: Pick<GroupIndex, 'group'>): string[] {
  const idsByRoute = Map.groupBy(dueIds, (id) => groups.group(readFlushId(id).groupId)?.route);
  return [...idsByRoute.values()].sort(ascending('length')).slice(0, -1).flat();
}
