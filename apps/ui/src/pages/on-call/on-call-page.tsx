import type { Incidents, Schedules } from '@tocsin/api/receivers';
import { type ReactNode, useMemo } from 'react';
import { useApi } from '../../api/request.client';
import { formatAlertAddress } from '../../browser/address';
import { getUserName, useSettings } from '../../browser/local-storage.client';
import { DocumentPage, PageSection } from '../../components/page-layout';
import { NotLoaded, StaleDataWarning } from '../../components/states';
import { formatFilterAddress } from '../../filter/filter-params';
import { getLabel } from '../../live/alert-properties';
import { useLive } from '../../live/use-live';
import { Calendar, type CalendarRow } from '../../time/calendar';
import { formatDay, formatDayAndTime, midnights } from '../../time/days';
import type { Zone } from '../../time/format-time';
import { ClockTime, useNow } from '../../time/times';
import {
  type ActiveEscalation,
  listActiveEscalations,
  formatShiftPeriod,
  type Shift,
  listShifts,
  listTomorrowsShifts,
} from './on-call';
import classes from './on-call.module.css';

const WEEKS = 5;
const REFRESH_MS = 10_000;
/** The maximum number of gaps or shifts to list per schedule. An office-hours schedule has a gap every night. */
const MAX_LISTED = 3;

/** Renders `#/on-call`: the shifts, the gaps between them, and the active escalations. */
export default function OnCallPage() {
  const query = useApi<Schedules>(`tocsin/v1/schedules?weeks=${WEEKS}`, { refetchInterval: REFRESH_MS });
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  // Wait for the escalations to load before rendering, or they would shift the sections below them when they appear.
  const isWaiting = useLive().connection.phase === 'loading';
  if (!useEscalations().isFetched || isWaiting || query.data === undefined) return <NotLoaded query={query} />;
  const schedules = query.data.schedules.map((schedule) => listShifts(schedule, nowMs));
  const all = schedules.flat().sort((a, b) => a.fromMs - b.fromMs);
  const line = (shift: Shift, name: ReactNode) => (
    <div key={`${shift.schedule} ${shift.fromMs}`}>
      <b>{name}</b> <div className="small-print">{formatShiftPeriod(shift, nowMs, zone)}</div>
    </div>
  );
  const section = (title: ReactNode, shifts: readonly Shift[]) => {
    const listed = shifts.filter(
      (one) => shifts.filter(({ schedule }) => schedule === one.schedule).indexOf(one) < MAX_LISTED,
    );
    return (
      shifts.length > 0 && (
        <PageSection
          title={title}
          note={shifts.length > listed.length && `${listed.length} of ${shifts.length}; see All shifts`}
        >
          <div className="card entries">{listed.map((shift) => line(shift, shift.schedule))}</div>
        </PageSection>
      )
    );
  };
  if (all.length === 0) {
    return (
      <DocumentPage title="On call" intro={NO_SCHEDULES}>
        <ActiveEscalations />
      </DocumentPage>
    );
  }
  return (
    <DocumentPage title="On call">
      <StaleDataWarning query={query} />
      <div className={classes.calendar}>
        <Calendar days={7 * WEEKS} rows={schedules.map(calendarRow)} />
      </div>
      <div className={classes.halves}>
        <div>
          <NowAndTomorrow schedules={schedules} nowMs={nowMs} zone={zone} />
          <ActiveEscalations />
        </div>
        <div>
          {section(<div className="error">Gaps: no one is on call</div>, all.filter(isGap))}
          {section('Your next shifts', all.filter(isMine))}
          <PageSection title="All shifts" note={!all.some(isGap) && 'No gaps in the next five weeks'}>
            <div className="card entries">
              {schedules.map((shifts, at) => (
                <details key={at}>
                  <summary>{shifts[0]?.schedule}</summary>
                  {shifts.map((shift) => line(shift, renderPerson(shift)))}
                </details>
              ))}
            </div>
          </PageSection>
        </div>
      </div>
    </DocumentPage>
  );
}

const NO_SCHEDULES = 'There are no schedules. Add them to your on-call file (--oncall.file).';

const isGap = ({ person }: Shift): boolean => person === null;
const isMine = ({ person }: Shift): boolean => person?.toLowerCase() === getUserName().toLowerCase();
const renderPerson = ({ person }: Shift): ReactNode => person ?? <span className="error">no one</span>;

function calendarRow(shifts: readonly Shift[]): CalendarRow {
  const spans = shifts.map((shift) => {
    const kind = isGap(shift) ? 'gap' : isMine(shift) ? 'mine' : 'plain';
    return { ...shift, text: shift.person ?? 'no one', kind } as const;
  });
  return { name: shifts[0]!.schedule, spans };
}

function NowAndTomorrow({ schedules, nowMs, zone }: { schedules: readonly Shift[][]; nowMs: number; zone: Zone }) {
  return (
    <table className={classes.people}>
      <thead>
        <tr>
          <td />
          <th>Now</th>
          <th>
            Tomorrow <div className="small-print">{formatDay(midnights(nowMs, zone, 1)[1]!, zone)}</div>
          </th>
        </tr>
      </thead>
      <tbody>
        {schedules.map((shifts) => (
          <tr key={shifts[0]!.schedule}>
            <th scope="row">{shifts[0]!.schedule}</th>
            <td>
              <b>{renderPerson(shifts[0]!)}</b>
              <div className="small-print">
                {shifts[1] ? (
                  <>
                    until {formatDayAndTime(shifts[1].fromMs, nowMs, zone)}, then&nbsp;{renderPerson(shifts[1])}
                  </>
                ) : (
                  'for five weeks or more'
                )}
              </div>
            </td>
            <td>
              {listTomorrowsShifts(shifts, nowMs, zone).map((shift) => (
                <div key={shift.fromMs}>
                  <b>{renderPerson(shift)}</b> <span className="small-print">{shift.hours}</span>
                </div>
              ))}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

const useEscalations = () => useApi<Incidents>('tocsin/v1/incidents', { refetchInterval: REFRESH_MS });

function ActiveEscalations() {
  const query = useEscalations();
  const { alerts, groups, isLoaded } = useLive();
  const { data } = query;
  const open = useMemo(() => data && listActiveEscalations(data, { alerts, groups }), [data, alerts, groups]);
  if (open === undefined || !isLoaded) return <NotLoaded query={query} title="Could not load escalations" />;
  return (
    <PageSection title="Active escalations" note={data?.more ? `${data.more} more groups are not shown` : undefined}>
      <ul className="card entries">
        {open.length === 0 && <li className="dimmed">No one is being paged.</li>}
        {open.map((escalation) => (
          <EscalationRow key={escalation.group.id} {...escalation} />
        ))}
      </ul>
    </PageSection>
  );
}

function EscalationRow({ group: { labels, receiver }, called, alerts, people }: ActiveEscalation) {
  const names = new Set(alerts.map((alert) => getLabel(alert.labels, 'alertname')));
  const places = Object.values(labels).filter((value) => !names.has(value));
  const all = formatFilterAddress('alerts', { ...labels, '@receiver': receiver });
  return (
    <li>
      <a className={classes.escalation} href={alerts.length === 1 ? formatAlertAddress(alerts[0]!.fingerprint) : all}>
        <b>{[...names].slice(0, 3).join(', ') || receiver}</b> {places.map((place) => `· ${place} `)}
        {alerts.length > 1 && `(${alerts.length})`}
        <div className="small-print">
          {people.length > 0
            ? `Acknowledged by ${people.join(' and ')}`
            : called.map((part, at) =>
                typeof part === 'string' ? part : <ClockTime key={at} ms={Date.parse(part.time)} />,
              )}
        </div>
      </a>
    </li>
  );
}
