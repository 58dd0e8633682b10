import { Controller, Get, Inject, Res } from '@nestjs/common';
import type * as api from '@tocsin/api/schedules';
import { sendJson } from '@tocsin/http/server/error.filter';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { FastifyReply } from 'fastify';
import { type Schedule, shiftsBetween } from '../../on-call/schedule';
import { API_PARTS, type ApiParts } from '../v2/api-parts';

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
