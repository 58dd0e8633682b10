import { Controller, Get, Query } from '@nestjs/common';
import type { CalendarLink } from '@tocsin/api/receivers';
import { type Parsed, QueryPipe } from '@tocsin/http/requests/request.pipe';
import { textParameter } from '@tocsin/http/requests/request.schema';
import { OpenWithoutPassword, Requires } from '@tocsin/http/server/access/access.decorator';
import { HttpReply } from '@tocsin/http/server/http-reply';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import * as z from 'zod';
import { CALENDAR_LINK_PATH } from '../actions/action-links';
import { CalendarService } from './calendar.service';

const CALENDAR_TYPE = 'text/calendar; charset=utf-8';

const calendarQuery = z.object({
  person: textParameter.describe("Include only this person's shifts."),
  schedule: textParameter.describe('Include only the shifts of this schedule.'),
});

const signedQuery = calendarQuery.extend({ signature: textParameter });

/** Serves the shifts as iCalendar. A calendar application can't sign in, so it gets a signed link. */
@Controller()
export class CalendarController {
  constructor(private readonly calendars: CalendarService) {}

  @Get('api/tocsin/v1/calendar.ics')
  @Requires('viewer')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'getCalendar',
    summary: 'Returns the shifts of the last 4 and the next 13 weeks as iCalendar',
    textType: 'text/calendar',
    errors: { 404: 'There is no such person or schedule.' },
  })
  async calendar(@Query(new QueryPipe(calendarQuery)) query: Parsed<typeof calendarQuery>): Promise<HttpReply> {
    const calendar = await this.calendars.render(query);
    return new HttpReply({ headers: { 'Content-Type': CALENDAR_TYPE }, body: calendar });
  }

  @Get('api/tocsin/v1/calendar-link')
  @Requires('viewer')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'getCalendarLink',
    summary: 'Returns a signed link that reads one calendar without a login',
    response: 'CalendarLink',
    errors: { 404: 'There is no such person or schedule.' },
  })
  link(@Query(new QueryPipe(calendarQuery)) query: Parsed<typeof calendarQuery>): CalendarLink {
    return { path: this.calendars.createLink(query) };
  }

  @Get(CALENDAR_LINK_PATH)
  @OpenWithoutPassword()
  @RouteFlags({ needsState: true })
  async signedCalendar(@Query(new QueryPipe(signedQuery)) query: Parsed<typeof signedQuery>): Promise<HttpReply> {
    const calendar = await this.calendars.renderSigned(query, query.signature ?? '');
    return new HttpReply({ headers: { 'Cache-Control': 'no-store', 'Content-Type': CALENDAR_TYPE }, body: calendar });
  }
}
