import { Controller, Get } from '@nestjs/common';
import type * as api from '@tocsin/api/routes';
import type { ConfigLint, RunningConfig } from '@tocsin/api/status';
import { sumBy } from '@tocsin/common/collections';
import { formatInputPath } from '@tocsin/common/errors/input-errors';
import { Clock } from '@tocsin/common/time/clock';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { DAY_MS, HOUR_MS } from '@tocsin/common/time/units';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import type { GroupIndex } from '../../dispatch/groups';
import type { Route } from '../../routing/route';
import { listSpans } from '../../suppression/time-intervals/interval-spans';
import { listActiveIntervals, type TimeIntervals, findTimeMute } from '../../suppression/time-intervals/time-interval';
import { toIntervalView } from '../../suppression/time-intervals/time-interval.schema';
import { ActiveConfig } from '../active-config';
import type { NotifierConfig } from '../notifier-config';

/** Serves the running configuration, its lint warnings, and its routing tree. */
@Controller('api/tocsin/v1')
export class ConfigController {
  constructor(
    private readonly active: ActiveConfig,
    private readonly clock: Clock,
  ) {}

  @Get('config')
  @Requires('viewer')
  @RouteFlags({ hasOwnLimit: true })
  @Operation({
    id: 'getConfig',
    summary: 'Returns the running configuration, without secrets',
    response: 'RunningConfig',
  })
  async get(): Promise<RunningConfig> {
    const { printed, hash } = this.active.config;
    return { config: await printed(), hash: String(hash) };
  }

  @Get('config/lint')
  @Requires('viewer')
  @Operation({ id: 'lintConfig', summary: 'Lists lint warnings about the configuration', response: 'ConfigLint' })
  lint(): ConfigLint {
    const { lint } = this.active.config;
    const findings = lint.map(({ code, file, line, column, path, message }) => ({
      code,
      ...(file !== undefined && { file }),
      line,
      column,
      path: formatInputPath(path),
      message,
    }));
    return { findings };
  }

  @Get('routes')
  @Requires('viewer')
  @Operation({ id: 'getRoutes', summary: 'Returns the routing tree and the time intervals', response: 'Routes' })
  routes(): api.Routes {
    const { active, clock } = this;
    return routesJson(active.config, active.groups, clock.nowMs());
  }
}

function routesJson(
  { routes, timeIntervals }: Pick<NotifierConfig, 'routes' | 'timeIntervals'>,
  groups: Pick<GroupIndex, 'groups' | 'members'>,
  nowMs: number,
): api.Routes {
  const groupsByRoute = Map.groupBy(groups.groups(), ({ route }) => route.id);
  const routeJson = (route: Route): api.Route => ({
    id: route.id,
    receiver: route.receiver,
    matchers: route.matchers.map(formatMatcher),
    continue: route.continue,
    groupBy: route.groupBy === 'all' ? ['...'] : route.groupBy,
    groupWait: formatPrometheusDuration(route.groupWaitMs),
    groupInterval: formatPrometheusDuration(route.groupIntervalMs),
    repeatInterval: formatPrometheusDuration(route.repeatIntervalMs),
    muteTimeIntervals: route.muteTimeIntervals,
    activeTimeIntervals: route.activeTimeIntervals,
    isMutedByTime: findTimeMute(route, timeIntervals, nowMs) !== null,
    groups: groupsByRoute.get(route.id)?.length ?? 0,
    alerts: sumBy(groupsByRoute.get(route.id) ?? [], ({ id }) => groups.members(id).size),
    routes: route.children.map(routeJson),
  });
  return { route: routeJson(routes.root), timeIntervals: intervalsJson(timeIntervals, nowMs) };
}

function intervalsJson(intervals: TimeIntervals, nowMs: number): api.TimeInterval[] {
  const fromMs = Math.floor(nowMs / HOUR_MS) * HOUR_MS - DAY_MS;
  return Array.from(intervals, ([name, elements]) => ({
    name,
    isActive: listActiveIntervals([name], intervals, nowMs).length > 0,
    elements: elements.map(toIntervalView),
    spans: listSpans(elements, fromMs, fromMs + 9 * DAY_MS).map((span) => ({
      from: formatRfc3339Millis(span.fromMs),
      to: formatRfc3339Millis(span.toMs),
    })),
  }));
}
