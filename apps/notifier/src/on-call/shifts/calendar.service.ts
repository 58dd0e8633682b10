import { ForbiddenException, Injectable, NotFoundException } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { runInSlices } from '@tocsin/common/time/slices';
import { ProblemError } from '@tocsin/http/server/http.errors';
import { ActiveOnCall } from '../active-on-call';
import { LinkKeyService } from '../actions/link-key.store';
import { describeUnknownName } from '../unknown-name';
import { type CalendarShift, formatCalendar } from './calendar';
import { type CalendarSelection, createCalendarLink, isCalendarSigned } from './calendar-link';
import { type ScheduleShifts, SchedulesService } from './schedules.service';

const WEEK_MS = 7 * 24 * 3_600_000;
const PAST_MS = 4 * WEEK_MS;
const AHEAD_MS = 13 * WEEK_MS;

/** Renders shifts as iCalendar, and signs the links to calendars. */
@Injectable()
export class CalendarService {
  constructor(
    private readonly active: ActiveOnCall,
    private readonly shifts: SchedulesService,
    private readonly linkKey: LinkKeyService,
    private readonly clock: Clock,
  ) {}

  /** Returns the calendar's text. Throws a 404 if the person or schedule is unknown. */
  async render(selection: CalendarSelection): Promise<string> {
    this.requireKnown(selection);
    return this.format(selection);
  }

  /** Returns the path of a signed link to the calendar. Throws a 404 if the person or schedule is unknown. */
  createLink(selection: CalendarSelection): string {
    this.requireKnown(selection);
    return createCalendarLink(selection, this.getKey());
  }

  /** Returns the text of a link's calendar. Throws a 403 if the signature is wrong, and a 404 if the calendar is gone. */
  async renderSigned(selection: CalendarSelection, signature: string): Promise<string> {
    if (!isCalendarSigned(selection, signature, this.getKey())) {
      throw new ForbiddenException('the link is invalid or was revoked; copy a new one from the web UI');
    }
    // The detailed message would reveal other people's names to someone without a login.
    if (this.describeUnknown(selection) !== null) throw new NotFoundException('the calendar no longer exists');
    return this.format(selection);
  }

  private requireKnown(selection: CalendarSelection): void {
    const unknown = this.describeUnknown(selection);
    if (unknown !== null) throw new NotFoundException(unknown);
  }

  /** Returns the signing key. Throws a 503 if this notifier hasn't been able to read it yet. */
  private getKey(): string {
    const key = this.linkKey.current();
    if (key !== null) return key;
    throw new ProblemError({
      kind: 'status',
      status: 503,
      message: 'the signing key is unavailable; try again later',
    });
  }

  /** Returns the error message for a person or schedule that isn't in the on-call file, or null if both are. */
  private describeUnknown({ person, schedule }: CalendarSelection): string | null {
    const { people, schedules } = this.active.config;
    if (person !== null && !people.includes(person)) return describeUnknownName('person', person, people);
    const names = schedules.map(({ name }) => name);
    return schedule === null || names.includes(schedule) ? null : describeUnknownName('schedule', schedule, names);
  }

  private async format({ person, schedule }: CalendarSelection): Promise<string> {
    const nowMs = this.clock.nowMs();
    const period = { fromMs: nowMs - PAST_MS, toMs: nowMs + AHEAD_MS };
    const selected = this.active.config.schedules.filter(({ name }) => schedule === null || name === schedule);
    const listed = await this.shifts.list(selected, () => period, nowMs);
    const events = listed.flatMap(toCalendarShifts).filter((shift) => person === null || shift.person === person);
    const name = ['On call', person, schedule].filter((part) => part !== null).join(': ');
    return runInSlices(formatCalendar(name, events, nowMs));
  }
}

/** Returns the shifts of a schedule without its gaps. */
function toCalendarShifts({ schedule, shifts }: ScheduleShifts): CalendarShift[] {
  return shifts.flatMap(({ person, startMs, endMs }) =>
    person === null ? [] : [{ schedule: schedule.name, person, startMs, endMs }],
  );
}
