import { Controller, Get, Query } from '@nestjs/common';
import type * as api from '@tocsin/api/receivers';
import { Clock } from '@tocsin/common/time/clock';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { Requires } from '@tocsin/http/access/access.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import * as z from 'zod';
import { NotificationLog } from '../notifications/notification-log';
import { ESCALATION } from '../notifications/notification-record';
import { resolveSteps } from '../on-call/escalation-policy';
import { describeEscalation } from '../on-call/escalation-text';
import { type Schedule, findShift, listShifts } from '../on-call/schedule';
import { ActiveConfig } from '../pipeline/active-config';
import { type Parsed, QueryPipe } from '../requests/request.pipe';
import { parameter } from '../requests/request.schema';

const WEEK_MS = 7 * 24 * 3_600_000;
const DEFAULT_WEEKS = 4;
const schedulesQuery = z.object({
  weeks: parameter('a number from 1 to 9', (text) => (/^[1-9]$/.test(text) ? Number(text) : null)).describe(
    `From 1 to 9. Default: ${DEFAULT_WEEKS}.`,
  ),
});

/** The response lists at most this many escalations and only counts the rest. */
const MAX_ESCALATIONS = 200;

/** Serves the on-call schedules and the active escalations. */
@Controller('api/tocsin/v1')
export class OnCallController {
  constructor(
    private readonly active: ActiveConfig,
    private readonly records: NotificationLog,
    private readonly clock: Clock,
  ) {}

  @Get('people')
  @Requires('viewer')
  @Operation({ id: 'listPeople', summary: 'Lists the people of the on-call file', response: 'People' })
  people(): api.People {
    return { people: this.active.config.people.map((name) => ({ name })) };
  }

  @Get('schedules')
  @Requires('viewer')
  @Operation({
    id: 'listSchedules',
    summary: 'Lists who is on call now and in the coming weeks',
    response: 'Schedules',
  })
  schedules(@Query(new QueryPipe(schedulesQuery)) { weeks }: Parsed<typeof schedulesQuery>): Promise<api.Schedules> {
    const nowMs = this.clock.nowMs();
    const endMs = nowMs + (weeks ?? DEFAULT_WEEKS) * WEEK_MS;
    return runInSlices(toSchedulesJson(this.active.config.schedules, nowMs, endMs));
  }

  @Get('incidents')
  @Requires('viewer')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'listIncidents',
    summary: 'Lists the active escalations, with who was paged and who is next',
    isInternal: true,
    response: 'Incidents',
  })
  async incidents(): Promise<api.Incidents> {
    const { active, clock } = this;
    const policies = active.config.escalationPolicies;
    const all = [...active.groups.groups()].flatMap(({ id, route }) => {
      const policy = policies.get(route.receiver);
      return policy === undefined ? [] : [{ id, policy }];
    });
    const groups = all.slice(0, MAX_ESCALATIONS);
    const loaded = await this.records.load(groups.map(({ id }) => id));
    const incidents = groups.map(({ id, policy }) => {
      const escalation = loaded.records.get(id)?.get(ESCALATION)?.escalation ?? null;
      const text = describeEscalation(escalation, resolveSteps(policy, clock.nowMs()));
      const called = text.map((part) =>
        typeof part === 'string' ? part : 'atMs' in part ? { time: formatRfc3339Millis(part.atMs) } : '',
      );
      return { group: id, called };
    });
    return { incidents, more: all.length - groups.length };
  }
}

let localZoneName: string | undefined;

/**
 * Returns the IANA name of this process's time zone, because `Local` means nothing to a client in another zone. The
 * lookup is lazy because it loads ICU's data.
 */
function getLocalZoneName(): string {
  localZoneName ??= new Intl.DateTimeFormat().resolvedOptions().timeZone;
  return localZoneName;
}

function* toSchedulesJson(schedules: readonly Schedule[], nowMs: number, endMs: number): Sliced<api.Schedules> {
  const shown: api.Schedule[] = [];
  for (const schedule of schedules) {
    const shifts = yield* listShifts(schedule, nowMs, endMs);
    const { startMs } = findShift(schedule, nowMs);
    shown.push({
      name: schedule.name,
      location: schedule.zone.name === 'Local' ? getLocalZoneName() : schedule.zone.name,
      ...(startMs !== -Infinity && { currentSince: formatRfc3339Millis(startMs) }),
      shifts: shifts.map((shift) => ({
        person: shift.person,
        from: formatRfc3339Millis(shift.startMs),
        until: shift.endMs === endMs ? null : formatRfc3339Millis(shift.endMs),
      })),
    });
  }
  return { schedules: shown };
}
