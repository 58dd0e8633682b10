import type * as api from '@tocsin/api/routes';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { matcherText } from '@tocsin/labels/matchers/matcher';
import type { NotifierConfig } from '../../config/notifier-config';
import type { GroupIndex } from '../../pipeline/groups';
import type { Route } from '../../routing/route';
import { intervalsContaining, timeMute } from '../../time-intervals/contains-time';
import { spansOf } from '../../time-intervals/interval-spans';
import { intervalView } from '../../time-intervals/interval-view';
import type { TimeIntervals } from '../../time-intervals/time-interval';

const DAY_MS = 24 * 3_600_000;
const HOUR_MS = 3_600_000;

export function routesJson(
  { routes, timeIntervals }: Pick<NotifierConfig, 'routes' | 'timeIntervals'>,
  groups: Pick<GroupIndex, 'groups' | 'members'>,
  nowMs: number,
): api.Routes {
  const counts = new Map<string, { groups: number; alerts: number }>();
  for (const { id, route } of groups.groups()) {
    const count = counts.get(route.id) ?? { groups: 0, alerts: 0 };
    counts.set(route.id, { groups: count.groups + 1, alerts: count.alerts + groups.members(id).size });
  }
  const routeJson = (route: Route): api.Route => ({
    id: route.id,
    receiver: route.receiver,
    matchers: route.matchers.map(matcherText),
    continue: route.continue,
    groupBy: route.groupBy === 'all' ? ['...'] : route.groupBy,
    groupWait: formatPrometheusDuration(route.groupWaitMs),
    groupInterval: formatPrometheusDuration(route.groupIntervalMs),
    repeatInterval: formatPrometheusDuration(route.repeatIntervalMs),
    muteTimeIntervals: route.muteTimeIntervals,
    activeTimeIntervals: route.activeTimeIntervals,
    isMutedByTime: timeMute(route, timeIntervals, nowMs) !== null,
    groups: counts.get(route.id)?.groups ?? 0,
    alerts: counts.get(route.id)?.alerts ?? 0,
    routes: route.children.map(routeJson),
  });
  return { route: routeJson(routes.root), timeIntervals: intervalsJson(timeIntervals, nowMs) };
}

function intervalsJson(intervals: TimeIntervals, nowMs: number): api.TimeInterval[] {
  const fromMs = Math.floor(nowMs / HOUR_MS) * HOUR_MS - DAY_MS;
  return Array.from(intervals, ([name, elements]) => ({
    name,
    isActive: intervalsContaining([name], intervals, nowMs).length > 0,
    elements: elements.map(intervalView),
    spans: spansOf(elements, fromMs, fromMs + 9 * DAY_MS).map((span) => ({
      from: formatRfc3339Millis(span.fromMs),
      to: formatRfc3339Millis(span.toMs),
    })),
  }));
}
