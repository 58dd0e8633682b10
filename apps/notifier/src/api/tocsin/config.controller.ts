import { Controller, Get, Inject, Res } from '@nestjs/common';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { sendJson } from '@tocsin/http/server/error.filter';
import { matcherText } from '@tocsin/labels/matchers/matcher';
import type { FastifyReply } from 'fastify';
import type { NotifierConfig } from '../../config/notifier-config';
import type { GroupIndex } from '../../pipeline/groups';
import type { Route } from '../../routing/route';
import { spansOf } from '../../time-intervals/interval-spans';
import { intervalsContaining, type TimeIntervals, timeMute } from '../../time-intervals/time-interval';
import { intervalView } from '../../time-intervals/time-interval.schema';
import { API_PARTS, type ApiParts } from '../api-parts';

import type * as api from '@tocsin/api/config';
import { sendJson } from '@tocsin/http/server/error.filter';
import type { FastifyReply } from 'fastify';
import { API_PARTS, type ApiParts } from '../api-parts';

/** `/api/tocsin/v1/config`: the running configuration and its warnings. */
@Controller('api/tocsin/v1/config')
export class ConfigController {
  constructor(@Inject(API_PARTS) private readonly parts: Pick<ApiParts, 'active'>) {}

  @Get()
  get(@Res() reply: FastifyReply): void {
    const { original, hash } = this.parts.active.config;
    sendJson(reply, { config: original(), hash: String(hash) } satisfies api.RunningConfig);
  }

  @Get('lint')
  lint(@Res() reply: FastifyReply): void {
    const { lint } = this.parts.active.config;
    const findings = lint.map(({ code, file, line, column, message }) => ({
      code,
      ...(file !== undefined && { file }),
      line,
      column,
      message,
    }));
    sendJson(reply, { findings } satisfies api.ConfigLint);
  }
}

/** `GET /api/tocsin/v1/routes`: the routing tree with its numbers of groups and alerts, and the time intervals. */
@Controller('api/tocsin/v1/routes')
export class RoutesController {
  constructor(@Inject(API_PARTS) private readonly parts: Pick<ApiParts, 'active' | 'clock'>) {}

  @Get()
  get(@Res() reply: FastifyReply): void {
    const { config, groups } = this.parts.active;
    sendJson(reply, routesJson(config, groups, this.parts.clock.nowMs()));
  }
}

import type * as api from '@tocsin/api/routes';

const DAY_MS = 24 * 3_600_000;
const HOUR_MS = 3_600_000;

function routesJson(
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

import type * as api from '@tocsin/api/schedules';
import { sendJson } from '@tocsin/http/server/error.filter';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { FastifyReply } from 'fastify';
import { type Schedule, shiftsBetween } from '../../on-call/schedule';
import { API_PARTS, type ApiParts } from '../api-parts';

/** Clients may be in another time zone. */
const LOCAL_NAME = new Intl.DateTimeFormat().resolvedOptions().timeZone;

const SHOWN_MS = 28 * 24 * 3_600_000;

/** `GET /api/tocsin/v1/schedules`: who is on call, now and in the next weeks. */
@Controller('api/tocsin/v1/schedules')
export class SchedulesController {
  constructor(@Inject(API_PARTS) private readonly parts: Pick<ApiParts, 'active' | 'clock'>) {}

  @Get()
  async list(@Res() reply: FastifyReply): Promise<void> {
    const { active, clock } = this.parts;
    sendJson(reply, await runInSlices(schedulesJson(active.config.schedules, clock.nowMs())));
  }
}

function* schedulesJson(schedules: readonly Schedule[], nowMs: number): Sliced<api.Schedules> {
  const shown: api.Schedule[] = [];
  const endMs = nowMs + SHOWN_MS;
  for (const schedule of schedules) {
    const shifts = yield* shiftsBetween(schedule, nowMs, endMs);
    shown.push({
      name: schedule.name,
      location: schedule.zone.name === 'Local' ? LOCAL_NAME : schedule.zone.name,
      shifts: shifts.map((shift) => ({
        person: shift.person,
        from: formatRfc3339Millis(shift.startMs),
        until: shift.endMs === endMs ? null : formatRfc3339Millis(shift.endMs),
      })),
    });
  }
  return { schedules: shown };
}
