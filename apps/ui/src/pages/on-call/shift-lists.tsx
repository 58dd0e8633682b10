import type { Receiver } from '@tocsin/api/receivers';
import { ascending } from '@tocsin/common/order';
import type { ReactNode } from 'react';
import { useSettings, useUserName } from '../../browser/local-storage';
import { Item, LimitedList, Row } from '../../components/card';
import { OnCallAvatar } from '../../components/person';
import { Folded, PanelSection } from '../../components/screen';
import { capitalize } from '../../components/texts';
import { Mark, StatusText } from '../../components/tones';
import { formatReceiverAddress } from '../../features/receivers/receiver-parts';
import { formatShortDuration } from '../../time/format-time';
import { useNow } from '../../time/times';
import { describeHandoff, formatShiftPeriod, isShiftOf, type Shift, type ShiftsBySchedule } from './on-call';
import classes from './on-call.module.css';
import { OverrideList } from './override-list';
import type { OnCallMatches } from './search-on-call';
import { ShiftButton } from './shift-actions';

/** The number of gaps or shifts to list at first. An office-hours schedule has a gap every night. */
const MAX_LISTED = 3;

/** Renders who is on call in each schedule, starting with the user. `unreachable` holds names of people. */
export function OnCallNow({
  schedules,
  unreachable,
}: {
  schedules: ShiftsBySchedule;
  unreachable: ReadonlySet<string>;
}) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  const me = useUserName();
  const current = schedules.flatMap(([shift, ...later]) => {
    const next = later.find(({ person }) => person !== shift?.person);
    return shift === undefined ? [] : [{ shift, handoff: describeHandoff(next, nowMs, zone) }];
  });
  const mine = current.filter(({ shift }) => isShiftOf(me, shift));
  const others = current.filter(({ shift }) => !isShiftOf(me, shift));
  const renderWarning = ({ person }: Shift) =>
    unreachable.has(person ?? '') && <StatusText tone="critical">cannot be paged</StatusText>;
  return (
    <div className={classes.now}>
      {mine.map(({ shift, handoff }) => (
        <div key={shift.schedule} className={classes.duty}>
          <b>You are on call for {shift.schedule}</b>
          <ShiftButton shift={shift} />
          <small>{capitalize(handoff)}</small>
          {renderWarning(shift)}
          {Number.isFinite(shift.toMs - shift.fromMs) && (
            <progress
              aria-label="Elapsed part of the shift"
              max={shift.toMs - shift.fromMs}
              value={nowMs - shift.fromMs}
            />
          )}
        </div>
      ))}
      {others.length > 0 && (
        <PanelSection title={mine.length > 0 ? 'Also on call now' : 'On call now'}>
          <LimitedList entries={others} limit={6}>
            {({ shift, handoff }) => (
              <Row key={shift.schedule}>
                <Item
                  lead={<OnCallAvatar person={shift.person} />}
                  title={
                    <>
                      {shift.person ?? 'No one'} {renderWarning(shift)}
                    </>
                  }
                  detail={`${shift.schedule} · ${handoff}`}
                />
                <ShiftButton shift={shift} />
              </Row>
            )}
          </LimitedList>
        </PanelSection>
      )}
    </div>
  );
}

interface UpcomingShiftsProps {
  readonly schedules: ShiftsBySchedule;
  readonly receivers: readonly Receiver[];
  readonly matches: OnCallMatches;
  /** What comes first. */
  readonly children: ReactNode;
}

/** Renders the user's next shifts, the gaps, and the overrides, followed by all shifts and the escalation policies. */
export function UpcomingShifts({ schedules, receivers, matches, children }: UpcomingShiftsProps) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  const me = useUserName();
  const all = schedules.flat().sort(ascending(({ fromMs }) => Math.max(fromMs, nowMs)));
  const mine = all.filter((shift) => isShiftOf(me, shift) && shift.fromMs > nowMs);
  const gaps = all.filter(({ person }) => person === null);
  const policies = receivers.filter(({ name, escalation }) => escalation !== undefined && matches.hasPolicy(name));
  const formatPeriod = (shift: Shift): string => formatShiftPeriod(shift, nowMs, zone);
  return (
    <>
      {children}
      {mine.length > 0 && (
        <PanelSection title="Your next shifts">
          <ShiftRows shifts={mine} limit={MAX_LISTED}>
            {(shift) => (
              <Item
                title={formatPeriod(shift)}
                detail={`${shift.schedule} · in ${formatShortDuration(shift.fromMs - nowMs)}`}
              />
            )}
          </ShiftRows>
        </PanelSection>
      )}
      {gaps.length > 0 && (
        <PanelSection title="Gaps">
          <ShiftRows shifts={gaps} limit={MAX_LISTED}>
            {(shift) => (
              <Item
                lead={<Mark tone="warning" />}
                title={`No one is on call for ${shift.schedule}`}
                detail={formatPeriod(shift)}
              />
            )}
          </ShiftRows>
        </PanelSection>
      )}
      <OverrideList matches={matches} />
      <Folded title="All shifts" summary={all.length}>
        <ShiftRows shifts={all} limit={20}>
          {(shift) => (
            <Item
              lead={<OnCallAvatar person={shift.person} />}
              title={shift.person ?? 'No one'}
              note={shift.schedule}
              detail={formatPeriod(shift)}
            />
          )}
        </ShiftRows>
      </Folded>
      {policies.length > 0 && (
        <Folded title="Escalation policies" summary={policies.map(({ name }) => name).join(', ')}>
          <LimitedList entries={policies} limit={20}>
            {({ name, escalation = [] }) => (
              <Row key={name}>
                <Item
                  title={name}
                  href={formatReceiverAddress(name)}
                  detail={escalation
                    .map(({ after, notify }) => `${after === '0s' ? '' : `after ${after} `}${notify.join(' and ')}`)
                    .join(', ')}
                />
              </Row>
            )}
          </LimitedList>
        </Folded>
      )}
    </>
  );
}

interface ShiftRowsProps {
  readonly shifts: readonly Shift[];
  readonly limit: number;
  /** Renders the first cell of a shift's row. */
  readonly children: (shift: Shift) => ReactNode;
}

function ShiftRows({ shifts, limit, children }: ShiftRowsProps) {
  return (
    <LimitedList entries={shifts} limit={limit}>
      {(shift) => (
        <Row key={`${shift.schedule} ${shift.fromMs}`}>
          {children(shift)}
          <ShiftButton shift={shift} />
        </Row>
      )}
    </LimitedList>
  );
}
