import type { History } from '@tocsin/api/timeline';
import { countIf } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { HOUR_MS } from '@tocsin/common/time/units';
import { Fragment } from 'react';
import { useSettings } from '../../browser/local-storage';
import { getPersonColor, Person, usePeople } from '../../components/person';
import type { TimeSpan } from '../../time/days';
import { formatClockTime } from '../../time/format-time';
import classes from './history-page.module.css';

/** Charts the pages in a period, with a line for each person and a dot for each page. A failed page is a ring. */
export function PagesChart({ pages, fromMs, toMs }: Pick<History, 'pages'> & TimeSpan) {
  const { zone } = useSettings();
  const people = usePeople();
  if (pages.length === 0) return null;
  const at = (ms: number) => ({ left: `${(100 * (ms - fromMs)) / (toMs - fromMs)}%` });
  const stepMs = Math.round((toMs - fromMs) / 7 / HOUR_MS) * HOUR_MS;
  const ticks = [1, 2, 3, 4, 5, 6].map((step) => fromMs + step * stepMs);
  return (
    <section className={classes.pages} aria-label="Pages by person">
      {Array.from(new Set(pages.map(({ receiver }) => receiver)), (name) => {
        const own = pages.filter(({ receiver }) => receiver === name);
        const count = countIf(own, ({ isDelivered }) => isDelivered);
        return (
          <Fragment key={name}>
            <Person name={name} />
            <span className={classes.track} data-person={getPersonColor(people, name)} aria-hidden>
              {own.map(({ atMs, isDelivered }, index) => (
                <i key={index} style={at(atMs)} title={formatClockTime(atMs, toMs, zone)} data-failed={!isDelivered} />
              ))}
            </span>
            <span className="dimmed">{count === 0 ? 'unreachable' : formatCount(count, 'page')}</span>
          </Fragment>
        );
      })}
      <span className={classes.ticks} aria-hidden>
        {ticks.map((ms) => (
          <span key={ms} className="dimmed" style={at(ms)}>
            {formatClockTime(ms, ms, zone)}
          </span>
        ))}
      </span>
    </section>
  );
}
