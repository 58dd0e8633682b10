import { ActionIcon, Button } from '@mantine/core';
import { keepPreviousData } from '@tanstack/react-query';
import type { CalendarLink, People, Schedule, Schedules } from '@tocsin/api/receivers';
import { countIf } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { descending } from '@tocsin/common/order';
import { useDeferredValue, useState } from 'react';
import { useAccess } from '../../access/use-access';
import { apiUrl, useApi } from '../../api/request';
import { useUserName } from '../../browser/local-storage';
import { useParam } from '../../browser/use-address';
import { useIsWide } from '../../browser/use-width';
import { Card } from '../../components/card';
import { BackIcon, ChevronIcon } from '../../components/icons';
import { SearchField } from '../../components/list-controls';
import { PEOPLE_PATH } from '../../components/person';
import { Panel, Screen } from '../../components/screen';
import { EmptyState, NotLoaded, StaleDataWarning } from '../../components/states';
import { useLive } from '../../live/use-live';
import { isUnreachable } from '../../features/receivers/receiver-status';
import { useReceiverStatuses } from '../../features/receivers/receivers';
import { useNow } from '../../time/times';
import { ActiveEscalations, useEscalations } from './active-escalations';
import { ChangeButtons } from './change-buttons';
import { Contacts } from './contacts';
import { isShiftOf, listShifts, type ShiftsBySchedule } from './on-call';
import classes from './on-call.module.css';
import { useOverrides } from './overrides.api';
import { listMembers, searchOnCall } from './search-on-call';
import { ShiftActions } from './shift-actions';
import { ShiftCalendar } from './shift-calendar';
import { OnCallNow, UpcomingShifts } from './shift-lists';

/** The number of weeks to load, counted from the calendar's first day. */
const WEEKS = 5;
/** The calendar moves by this many weeks at a time, up to the nine weeks that the API serves. */
const STEP_WEEKS = 2;
const MAX_OFFSET_WEEKS = 4;
const REFRESH_MS = 10_000;

/** Renders `#/on-call?text=…`: the calendar of shifts, the active escalations, and whether people can be paged. */
export default function OnCallPage() {
  const [offsetWeeks, setOffsetWeeks] = useState(0);
  const query = useApi<Schedules>(`tocsin/v1/schedules?weeks=${WEEKS + offsetWeeks}`, {
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
  });
  const { receivers = [], isSettled } = useReceiverStatuses(REFRESH_MS);
  const nowMs = useNow(60_000);
  const me = useUserName();
  const isWide = useIsWide();
  const text = useDeferredValue(useParam('text'));
  // Wait for all parts, or the late ones would move the others when they appear.
  const parts = [useEscalations(), useApi<People>(PEOPLE_PATH), useOverrides()];
  const access = useAccess();
  const loaded = [...parts.map(({ isFetched }) => isFetched), isSettled, !access.isLoading];
  const isWaiting = useLive().connection.phase === 'loading' || loaded.includes(false);
  if (isWaiting || query.data === undefined) return <NotLoaded query={query} />;

  // Long lists are cut off, so put the user's schedules first.
  const isMine = (schedule: Schedule) => listMembers(schedule).some((name) => name.toLowerCase() === me.toLowerCase());
  const all = query.data.schedules.toSorted(descending(isMine)).map((schedule) => listShifts(schedule, nowMs));
  const matches = searchOnCall(query.data.schedules, receivers, text);
  const schedules = all.filter(([first]) => matches.hasSchedule(first?.schedule ?? ''));
  const everyone = receivers.filter(({ isPerson }) => isPerson);
  const people = everyone.filter(({ name }) => matches.hasPerson(name));
  const search = (
    <SearchField label="Search on call" placeholder="Schedule, policy, or person" className={classes.search} />
  );
  if (all.length === 0) {
    return (
      <Screen title="On call" actions={(everyone.length > 0 || text !== '') && search}>
        <ActiveEscalations matches={matches} />
        <Card>
          <EmptyState title="There are no schedules">
            Add them to your on-call file (<code>--oncall.file</code>) to see who is on call.
          </EmptyState>
        </Card>
        <Contacts people={people} schedules={schedules} />
      </Screen>
    );
  }
  const unreachable = new Set(everyone.filter(isUnreachable).map(({ name }) => name));
  const now = <OnCallNow schedules={schedules} unreachable={unreachable} />;
  const ownName = schedules.flat().find((shift) => isShiftOf(me, shift))?.person ?? null;
  const panel = (
    <Panel title={ownName === null ? 'Shifts' : 'Your shifts'} action={<AddToCalendar person={ownName} />}>
      <UpcomingShifts schedules={schedules} receivers={receivers} matches={matches}>
        {isWide && now}
      </UpcomingShifts>
    </Panel>
  );
  const actions = (
    <>
      <WeekButtons offsetWeeks={offsetWeeks} onChange={setOffsetWeeks} />
      <ChangeButtons schedules={schedules.length === 0 ? all : schedules} />
      {search}
    </>
  );
  return (
    <ShiftActions schedules={all}>
      <Screen title="On call" state={describeCoverage(schedules, all.length)} actions={actions} panel={panel}>
        <StaleDataWarning query={query} />
        {!isWide && schedules.length > 0 && <Card isPadded>{now}</Card>}
        {schedules.length === 0 ? (
          <Card>
            <EmptyState title="No schedules match" />
          </Card>
        ) : (
          <ShiftCalendar schedules={schedules} offsetWeeks={offsetWeeks} />
        )}
        <ActiveEscalations matches={matches} />
        <Contacts people={people} schedules={all} />
      </Screen>
    </ShiftActions>
  );
}

/** Renders the signed link to a person's shifts as iCalendar, or to everyone's if `person` is null. */
function AddToCalendar({ person }: { person: string | null }) {
  const query = person === null ? '' : `?${new URLSearchParams({ person })}`;
  // The link changes when an admin revokes the links.
  const { data } = useApi<CalendarLink>(`tocsin/v1/calendar-link${query}`, { refetchInterval: REFRESH_MS });
  return (
    <a
      className="link"
      href={data && apiUrl(`..${data.path}`).href}
      title="To subscribe, copy this link into your calendar. It works without a login, so keep it private."
    >
      Add to calendar
    </a>
  );
}

function describeCoverage(schedules: ShiftsBySchedule, allCount: number): string {
  const withGaps = countIf(schedules, (shifts) => shifts.some(({ person }) => person === null));
  const all = formatCount(allCount, 'schedule');
  const total = schedules.length === allCount ? all : `${schedules.length} of ${all}`;
  if (schedules.length === 0) return total;
  return withGaps === 0 ? `${total}, no gaps in the next five weeks` : `${total}, ${withGaps} with gaps`;
}

function WeekButtons({ offsetWeeks, onChange }: { offsetWeeks: number; onChange: (weeks: number) => void }) {
  return (
    <>
      <Button className="for-desktop" onClick={() => onChange(0)}>
        Today
      </Button>
      <ActionIcon
        className="for-desktop"
        size="lg"
        aria-label="Earlier"
        disabled={offsetWeeks === 0}
        onClick={() => onChange(offsetWeeks - STEP_WEEKS)}
      >
        <BackIcon />
      </ActionIcon>
      <ActionIcon
        className="for-desktop"
        size="lg"
        aria-label="Later"
        disabled={offsetWeeks === MAX_OFFSET_WEEKS}
        onClick={() => onChange(offsetWeeks + STEP_WEEKS)}
      >
        <ChevronIcon />
      </ActionIcon>
    </>
  );
}
