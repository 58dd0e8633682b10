import { NativeSelect, SegmentedControl } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import { formatCount } from '@tocsin/common/format-count';
import { useState } from 'react';
import { useSettings, useUserName } from '../../browser/local-storage';
import { useIsPhone } from '../../browser/use-width';
import { Card } from '../../components/card';
import { getPersonColor, usePeople } from '../../components/person';
import { Calendar, CalendarKey, type CalendarRow, type CalendarSpan, WeekCalendar } from '../../time/calendar';
import { midnights } from '../../time/days';
import { getTimeZoneName } from '../../time/format-time';
import { useNow } from '../../time/times';
import type { Shift, ShiftsBySchedule } from './on-call';
import classes from './on-call.module.css';
import { useSelectShift } from './shift-actions';
import { toShiftSpan } from './shift-spans';

const DAYS = 28;
/** How many schedules appear at first, and how many more with each press. Drawing a hundred takes seconds. */
const FIRST_ROWS = 8;
const MORE_ROWS = 25;
/** The most characters of schedule names that fit side by side on a phone. */
const MAX_TAB_CHARACTERS = 32;

interface Props {
  /** The shifts of each schedule. */
  readonly schedules: ShiftsBySchedule;
  /** How many weeks after today the calendar starts. */
  readonly offsetWeeks: number;
}

/** Renders four weeks of shifts: the schedules side by side, or on a phone, one schedule at a time. */
export function ShiftCalendar({ schedules, offsetWeeks }: Props) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  const me = useUserName();
  const select = useSelectShift();
  const people = usePeople();
  const isPhone = useIsPhone();
  const [limit, setLimit] = useState(FIRST_ROWS);
  const shown = isPhone ? schedules : schedules.slice(0, limit);
  const hidden = schedules.length - shown.length;
  const startMs = midnights(nowMs, zone, 7 * offsetWeeks).at(-1) ?? nowMs;
  const toSpan = (shift: Shift): CalendarSpan => {
    const span = toShiftSpan(shift, me, people);
    return select === null ? span : { ...span, onSelect: () => select(shift) };
  };
  const rows = shown.map((shifts) => ({
    name: shifts[0]?.schedule ?? '',
    note: `${shifts[0]?.person ?? 'no one'} now`,
    spans: shifts.map(toSpan),
  }));
  const legend = (
    <>
      {hidden > 0 && (
        <button type="button" className="link" onClick={() => setLimit(limit + MORE_ROWS)}>
          Show {hidden > MORE_ROWS && `${MORE_ROWS} of `}
          {formatCount(hidden, 'more schedule')}
        </button>
      )}
      {rows.some(hasOwnShift) && <CalendarKey kind="mine" color={getPersonColor(people, me)} text="You" />}
      {schedules.flat().some(({ isOverride }) => isOverride) && <CalendarKey kind="plain" isOverride text="Override" />}
      <CalendarKey kind="gap" text="No one on call" />
      <span className={classes.zone}>Times in {getTimeZoneName(zone)}</span>
    </>
  );
  return (
    <Card footer={legend} isPadded={isPhone}>
      {isPhone ? <OneSchedule rows={rows} startMs={startMs} /> : <Calendar rows={rows} startMs={startMs} days={DAYS} />}
    </Card>
  );
}

function hasOwnShift({ spans }: CalendarRow): boolean {
  return spans.some(({ kind }) => kind === 'mine');
}

/** Renders the schedule that the user chooses, starting with one of their own. */
function OneSchedule({ rows, startMs }: { rows: readonly CalendarRow[]; startMs: number }) {
  const [chosen, setChosen] = useInputState('');
  const current = rows.find(({ spans }) => spans[0]?.kind === 'mine');
  const row = rows.find(({ name }) => name === chosen) ?? current ?? rows.find(hasOwnShift) ?? rows[0];
  if (row === undefined) return null;
  const names = rows.map(({ name }) => name);
  const choice = { 'aria-label': 'Schedule', data: names, value: row.name, onChange: setChosen };
  return (
    <>
      {names.join('  ').length <= MAX_TAB_CHARACTERS ? (
        <SegmentedControl fullWidth {...choice} />
      ) : (
        <NativeSelect {...choice} />
      )}
      <WeekCalendar row={row} startMs={startMs} days={DAYS} />
    </>
  );
}
