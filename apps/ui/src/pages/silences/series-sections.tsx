import { useDebouncedValue } from '@mantine/hooks';
import { useQuery } from '@tanstack/react-query';
import type { History } from '@tocsin/api/timeline';
import { formatCount } from '@tocsin/common/format-count';
import { DAY_MS } from '@tocsin/common/time/units';
import { request } from '../../api/request';
import { Cell, Item, LimitedList, Row, Rows } from '../../components/card';
import { ClockIcon } from '../../components/icons';
import { PanelSection } from '../../components/screen';
import type { Period } from '../../features/graph/chart-data';
import { toIsoTime } from '../../time/format-time';
import { TimeFromNow } from '../../time/times';
import { formatPeriod, type Occurrences, toDayNumber } from './occurrences';
import { sumPastAlerts } from './past-alerts';
import { MONDAY_FIRST, WEEKDAYS } from './repeat';
import classes from './silence-list.module.css';

interface SeriesProps {
  readonly occurrences: Occurrences;
  /** The IANA time zone of the schedule. */
  readonly location: string;
  readonly nowMs: number;
}

/** Renders the next three occurrences of a series. */
export function NextTimes({ occurrences, location, nowMs }: SeriesProps) {
  return (
    <PanelSection title="Next times" action={<small>{location}</small>}>
      <Rows isTight label="Next times">
        {occurrences.list(3).map((period) => (
          <Row key={period.startMs}>
            <Item lead={<ClockIcon />} title={formatPeriod(period, location)} />
            <Cell>
              <span className="dimmed">
                {period.startMs <= nowMs ? (
                  'now'
                ) : (
                  <>
                    in <TimeFromNow at={period.startMs} />
                  </>
                )}
              </span>
            </Cell>
          </Row>
        ))}
      </Rows>
    </PanelSection>
  );
}

const CALENDAR_DAYS = 21;

/** Renders three weeks from this Monday on, and marks the days on which an occurrence begins. */
export function SeriesCalendar({ occurrences, location, nowMs }: SeriesProps) {
  const today = toDayNumber(nowMs, location);
  // Day 0 was a Thursday.
  const monday = today - ((today + 3) % 7);
  const periods = occurrences.sample(nowMs + CALENDAR_DAYS * DAY_MS, DAY_MS / 2);
  const marked = new Set(periods.map(({ startMs }) => toDayNumber(startMs, location)));
  const days = Array.from({ length: CALENDAR_DAYS }, (_, at) => monday + at);
  const formatDay = (day: number): string => {
    const date = new Date(day * DAY_MS);
    const month = date.getUTCDate() === 1 ? ({ month: 'short' } as const) : {};
    return date.toLocaleDateString(undefined, { timeZone: 'UTC', day: 'numeric', ...month });
  };
  return (
    <div className={classes.calendar} aria-hidden>
      {MONDAY_FIRST.map((weekday) => (
        <small key={weekday}>{WEEKDAYS[weekday].slice(0, 3)}</small>
      ))}
      {days.map((day) => (
        <span key={day} data-marked={marked.has(day)} data-today={day === today} data-past={day < today}>
          {formatDay(day)}
        </span>
      ))}
    </div>
  );
}

interface PastAlertsProps {
  readonly title: string;
  readonly note: string;
  /** Matchers, such as `{team="db"}`. */
  readonly filter: string;
  readonly periods: readonly Period[];
}

/** How long the form's input must stay the same before the history is searched. */
const TYPING_PAUSE_MS = 400;
const MAX_INSTANCES = 4;

/** Renders the alerts of the history that match in these periods, or nothing if there are none. */
export function PastAlertsSection({ title, note, filter, periods }: PastAlertsProps) {
  const paths = periods.map(({ startMs, endMs }) => {
    const query = { filter, from: toIsoTime(startMs), to: toIsoTime(endMs) };
    return `tocsin/v1/timeline/history?${new URLSearchParams(query)}`;
  });
  const [settled] = useDebouncedValue(paths.join(' '), TYPING_PAUSE_MS);
  const { data = [] } = useQuery({
    queryKey: ['past alerts', settled],
    enabled: settled !== '',
    queryFn: async ({ signal }) => {
      const histories = await Promise.all(settled.split(' ').map((path) => request<History>(path, { signal })));
      return sumPastAlerts(histories.flatMap(({ rows }) => rows));
    },
  });
  if (data.length === 0) return null;
  return (
    <PanelSection title={title} action={<small>{note}</small>}>
      <LimitedList label={title} entries={data} limit={5}>
        {({ name, instances, alerts, pages }) => (
          <Row key={name}>
            <Item
              title={name}
              detail={instances.slice(0, MAX_INSTANCES).join(', ') + (instances.length > MAX_INSTANCES ? ', …' : '')}
            />
            <Cell detail={pages > 0 && formatCount(pages, 'page')}>{formatCount(alerts, 'alert')}</Cell>
          </Row>
        )}
      </LimitedList>
    </PanelSection>
  );
}
