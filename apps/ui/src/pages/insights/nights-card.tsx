import type { Schedules } from '@tocsin/api/receivers';
import type { Insights } from '@tocsin/api/report';
import { formatCount } from '@tocsin/common/format-count';
import { type CSSProperties, Fragment } from 'react';
import { useApi } from '../../api/request';
import { useSettings } from '../../browser/local-storage';
import { Card } from '../../components/card';
import { getPersonColor, Person, usePeople } from '../../components/person';
import { plural } from '../../components/texts';
import type { TimeSpan } from '../../time/days';
import { toIsoTime } from '../../time/format-time';
import { formatDate, listNightDates, listNightRows } from './insights';
import classes from './insights.module.css';

interface Props {
  readonly insights: Insights;
  /** In epoch ms. */
  readonly period: TimeSpan;
  /** Set this to false if a filter applies, because schedules have no labels by which to narrow them down. */
  readonly showsShifts: boolean;
}

/** Renders a line of nights for each person, so that a team can see whether it shares the load fairly. */
export function NightsCard({ insights, period: { fromMs, toMs }, showsShifts }: Props) {
  const { zone } = useSettings();
  const people = usePeople();
  const { counts } = insights;
  const hasShifts = showsShifts && counts === 'pages';
  const path = `tocsin/v1/schedules?from=${toIsoTime(fromMs)}&weeks=5`;
  const { data } = useApi<Schedules>(path, { enabled: hasShifts });
  const dates = listNightDates(fromMs, toMs, zone);
  const rows = listNightRows(insights, hasShifts ? (data?.schedules ?? []) : [], dates, zone);
  const step = dates.length > 14 ? 7 : 2;
  const solid = `Solid: ${counts === 'pages' ? 'paged' : 'notified'}, and how often.`;
  return (
    <Card title="Nights interrupted" note={`A square for each night. ${hasShifts ? 'Pale: on call. ' : ''}${solid}`}>
      <div className={classes.nights} style={{ '--days': dates.length } as CSSProperties}>
        {rows.map(({ name, nightsInterrupted, nights }) => (
          <Fragment key={name}>
            {counts === 'pages' ? <Person name={name} /> : <span>{name}</span>}
            <div className={classes.squares} data-person={getPersonColor(people, name)} aria-hidden>
              {nights.map(({ date, pages, wasOnCall }) => (
                <i
                  key={date}
                  title={`Night of ${formatDate(date)}: ${formatCount(pages, counts.slice(0, -1))}`}
                  data-on-call={wasOnCall}
                  data-pages={pages > 99 ? '99' : pages || undefined}
                />
              ))}
            </div>
            <span className={classes.number}>
              <b>{nightsInterrupted}</b>
              <span> {plural(nightsInterrupted, 'night')}</span>
            </span>
          </Fragment>
        ))}
        <div className={classes.axis} aria-hidden>
          {dates.slice(0, -1).map((date, index) => (
            <span key={date}>{index % step === 0 && formatDate(date)}</span>
          ))}
        </div>
      </div>
    </Card>
  );
}
