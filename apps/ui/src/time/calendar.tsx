import { useSettings } from '../browser/local-storage.client';
import classes from './calendar.module.css';
import { getDayPosition, formatDay, formatDayAndTime, midnights } from './days';
import { useNow } from './times';

export interface CalendarRow {
  readonly name: string;
  /** Small text below the name. */
  readonly note?: string;
  readonly spans: readonly {
    readonly fromMs: number;
    /** Infinity if the span has no known end. */
    readonly toMs: number;
    readonly text: string;
    readonly kind: 'plain' | 'mine' | 'gap' | 'muted';
  }[];
}

/** The minimum width of a bar that shows its text. A narrower bar shows it only in the tooltip. */
const MIN_PERCENT = 2.5;

/** Renders periods as horizontal bars over `days` days, starting today in the user's time zone. */
export function Calendar({ days, rows }: { days: number; rows: readonly CalendarRow[] }) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  const starts = midnights(nowMs, zone, days);
  const percent = (ms: number): number => (100 * getDayPosition(starts, ms)) / days;
  const timeText = (ms: number): string => (ms === Infinity ? '…' : formatDayAndTime(ms, nowMs, zone));
  return (
    <div className={classes.calendar}>
      <div className={classes.days} aria-hidden>
        {starts.slice(0, days).map((ms) => (
          <span
            key={ms}
            title={formatDay(ms, zone)}
            data-weekday={new Date(ms)[zone === 'utc' ? 'getUTCDay' : 'getDay']()}
          >
            {formatDay(ms, zone, { weekday: 'short' })} <br /> {formatDay(ms, zone, { day: 'numeric' })}
          </span>
        ))}
        <i style={{ left: `${percent(nowMs)}%` }} />
      </div>
      {rows.map(({ name, note, spans }) => (
        <div key={name} className={classes.row}>
          <div>
            <b>{name}</b> <div className="small-print">{note}</div>
          </div>
          <div className={classes.spans}>
            {spans.map(({ fromMs, toMs, text, kind }) => {
              const style = { left: `${percent(fromMs)}%`, right: `${100 - percent(toMs)}%` };
              const title = `${text} ${timeText(fromMs)} – ${timeText(toMs)}`.trim();
              return (
                percent(fromMs) < percent(toMs) && (
                  <span key={fromMs} data-kind={kind} style={style} title={title}>
                    {percent(toMs) - percent(fromMs) >= MIN_PERCENT && text}
                  </span>
                )
              );
            })}
          </div>
        </div>
      ))}
    </div>
  );
}
