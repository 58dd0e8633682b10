import type { CSSProperties, ReactNode } from 'react';
import { useSettings } from '../browser/local-storage';
import classes from './calendar.module.css';
import { formatDay, formatDayAndTime, getDayOfMonth, getDayPosition, getWeekday, midnights } from './days';
import { useNow } from './times';

/** A period that a calendar draws as a bar. Times are epoch ms. */
export interface CalendarSpan {
  readonly fromMs: number;
  /** Infinity if the span has no known end. */
  readonly toMs: number;
  readonly text: string;
  /** `mine` is solid, `gap` is hatched, and `muted` has the color of silences. */
  readonly kind: 'plain' | 'mine' | 'gap' | 'muted';
  /** The person's color, from `getPersonColor`. */
  readonly color?: number;
  /** Gives the bar a dashed outline. */
  readonly isOverride?: boolean;
  /** A shortcut for a pointer. The screen must also offer the action as a button, because bars can be tiny. */
  readonly onSelect?: () => void;
}

/** A line of a calendar, such as one schedule or one time interval. */
export interface CalendarRow {
  readonly name: string;
  /** Small text below the name. */
  readonly note?: string;
  readonly spans: readonly CalendarSpan[];
}

interface CalendarProps {
  /** A time on the first day, in epoch ms. */
  readonly startMs: number;
  readonly days: number;
}

/** Renders periods as bars, with a line for each row and a column for each day in the user's time zone. */
export function Calendar({ startMs, days, rows }: CalendarProps & { rows: readonly CalendarRow[] }) {
  const { zone } = useSettings();
  const bounds = midnights(startMs, zone, days);
  return (
    <div className={classes.calendar} style={{ '--days': days } as CSSProperties}>
      <Months bounds={bounds} />
      <Days bounds={bounds} hasWeekdays />
      {rows.map(({ name, note, spans }) => (
        <div key={name} className={classes.row}>
          <div className={classes.name}>
            <b title={name}>{name}</b>
            <small title={note}>{note}</small>
          </div>
          <Bars bounds={bounds} spans={spans} label={name}>
            <Columns bounds={bounds} />
          </Bars>
        </div>
      ))}
    </div>
  );
}

/** Renders one row of a calendar with a week in each line, which fits on a phone. */
export function WeekCalendar({ startMs, days, row }: CalendarProps & { row: CalendarRow }) {
  const { zone } = useSettings();
  const bounds = midnights(startMs, zone, days);
  const weeks = Array.from({ length: days / 7 }, (_, week) => bounds.slice(7 * week, 7 * week + 8));
  return (
    <div className={classes.weeks} style={{ '--days': 7 } as CSSProperties}>
      {weeks.map((week, index) => (
        <div key={week[0]}>
          <Months bounds={week} isContinued={index > 0} />
          <Days bounds={week} hasWeekdays={index === 0} />
          <Bars bounds={week} spans={row.spans} label={`${row.name}, week ${index + 1}`} />
        </div>
      ))}
    </div>
  );
}

interface BoundsProps {
  /** The midnights from the start of the first day to the end of the last one. */
  readonly bounds: readonly number[];
}

/** Names each month above its first day. Unless `isContinued` is set, it also names the month that is under way. */
function Months({ bounds, isContinued = false }: BoundsProps & { isContinued?: boolean }) {
  const { zone } = useSettings();
  const days = bounds.slice(0, -1);
  // A month's last day is too narrow for a name, which would run into the next one.
  const namesCurrentMonth = !isContinued && getDayOfMonth(bounds[1]!, zone) !== 1;
  const firsts = days.flatMap((ms, index) => {
    const isFirst = getDayOfMonth(ms, zone) === 1;
    return isFirst || (index === 0 && namesCurrentMonth) ? [{ ms, index }] : [];
  });
  return (
    <div className={classes.months} aria-hidden>
      {firsts.map(({ ms, index }, at) => {
        const end = firsts[at + 1]?.index ?? days.length;
        return (
          <b key={ms} style={{ gridColumn: `${index + 1} / ${end + 1}` }}>
            {formatDay(ms, zone, { month: end - index < 3 ? 'short' : 'long' })}
          </b>
        );
      })}
    </div>
  );
}

function Days({ bounds, hasWeekdays }: BoundsProps & { hasWeekdays: boolean }) {
  const { zone } = useSettings();
  const [todayMs] = midnights(useNow(60_000), zone, 0);
  return (
    <div className={classes.days} aria-hidden>
      {bounds.slice(0, -1).map((ms) => (
        <span key={ms} data-today={ms === todayMs}>
          {hasWeekdays && formatDay(ms, zone, { weekday: 'narrow' })}
          <b>{getDayOfMonth(ms, zone)}</b>
        </span>
      ))}
    </div>
  );
}

/** Shades the weekends, and draws a line at the current time. */
function Columns({ bounds }: BoundsProps) {
  const { zone } = useSettings();
  const now = getDayPosition(bounds, useNow(60_000));
  return (
    <div className={classes.columns} aria-hidden>
      {bounds.slice(0, -1).map((ms) => (
        <span key={ms} data-weekday={getWeekday(ms, zone)} />
      ))}
      {now > 0 && <i style={{ left: `${(100 * now) / (bounds.length - 1)}%` }} />}
    </div>
  );
}

interface BarsProps extends BoundsProps {
  readonly spans: readonly CalendarSpan[];
  readonly label: string;
  /** The background. */
  readonly children?: ReactNode;
}

/** Renders spans as bars in one line. `bounds` may also be just a start and an end. */
export function Bars({ bounds, spans, label, children }: BarsProps) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  const toPercent = (ms: number): number => (100 * getDayPosition(bounds, ms)) / (bounds.length - 1);
  const formatTime = (ms: number): string => (Number.isFinite(ms) ? formatDayAndTime(ms, nowMs, zone) : '…');
  const shown = spans.filter(({ fromMs, toMs }) => toPercent(fromMs) < toPercent(toMs));
  return (
    <div className={classes.bars}>
      {children}
      <ul aria-label={label}>
        {shown.map(({ fromMs, toMs, text, kind, color, isOverride, onSelect }) => {
          const style = { left: `${toPercent(fromMs)}%`, right: `${100 - toPercent(toMs)}%` };
          const title = `${text} ${formatTime(fromMs)} – ${formatTime(toMs)}${isOverride ? ' (override)' : ''}`.trim();
          return (
            <li
              key={fromMs}
              className={classes.bar}
              data-kind={kind}
              data-person={color}
              data-initial={color === undefined ? undefined : Array.from(text)[0]?.toUpperCase()}
              data-override={isOverride || undefined}
              data-selectable={onSelect && true}
              style={style}
              title={title}
              onClick={onSelect}
            >
              <span>{text}</span>
            </li>
          );
        })}
      </ul>
    </div>
  );
}

/** Renders an entry of a calendar's legend. */
export function CalendarKey({ kind, color, text, isOverride }: Omit<CalendarSpan, 'fromMs' | 'toMs'>) {
  return (
    <span className={classes.key}>
      <i className={classes.bar} data-kind={kind} data-person={color} data-override={isOverride} />
      {text}
    </span>
  );
}
