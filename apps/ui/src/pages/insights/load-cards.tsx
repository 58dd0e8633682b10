import type { Report } from '@tocsin/api/report';
import { countIf, sumBy } from '@tocsin/common/collections';
import { DAY_MS } from '@tocsin/common/time/units';
import { Card, Cell, HeadingRow, Item, LimitedRows, Row, Rows } from '../../components/card';
import { Fact } from '../../components/page-layout';
import { plural } from '../../components/texts';
import { formatShortDuration } from '../../time/format-time';
import classes from './insights.module.css';

/** The number of alerts that are shown at first. */
const ALERT_LIMIT = 5;

/** The longest bar leaves room for its number. */
const LONGEST_PERCENT = 85;

const TITLES = { pages: 'Pages', notifications: 'Notifications' };

/** Renders the four numbers that sum up the period. */
export function Figures({ report: { from, to, counts, total, people } }: { report: Report }) {
  const days = Math.max(1, (Date.parse(to) - Date.parse(from)) / DAY_MS);
  const nights = sumBy(people, ({ nightsInterrupted }) => nightsInterrupted);
  const interrupted = countIf(people, ({ nightsInterrupted }) => nightsInterrupted > 0);
  const who = counts === 'pages' ? (interrupted === 1 ? 'person' : 'people') : plural(interrupted, 'receiver');
  const autoResolved = `${Math.round((100 * total.autoResolved) / total.escalations)}%`;
  return (
    <Card>
      <dl className={classes.figures}>
        <Figure name={TITLES[counts]} value={total.pages} note={`${(total.pages / days).toFixed(1)} a day`} />
        <Figure name="At night" value={total.atNight} note="22:00 to 08:00" />
        <Figure name="Nights interrupted" value={nights} note={nights === 0 ? '' : `across ${interrupted} ${who}`} />
        <Figure name="Resolved on their own" value={autoResolved} note="before anyone reacted" />
      </dl>
    </Card>
  );
}

function Figure({ name, value, note }: { name: string; value: number | string; note: string }) {
  return (
    <Fact name={name}>
      {value.toLocaleString('en')} <small>{note}</small>
    </Fact>
  );
}

/** Renders the alerts with a bar for their pages. `suggested` is the name of the one that the panel is about. */
export function AlertRanking({
  report: { alerts, counts },
  suggested,
}: {
  report: Report;
  suggested: string | undefined;
}) {
  const toWidth = (pages: number) => ({ width: `${(LONGEST_PERCENT * pages) / (alerts[0]?.pages ?? 1)}%` });
  const legend = (
    <small className={classes.key}>
      <i className={classes.atNight} /> At night <i className={classes.byDay} /> By day
    </small>
  );
  return (
    <Card title={counts === 'pages' ? 'Alerts that paged most' : 'Alerts that notified most'} action={legend}>
      <Rows columns="minmax(0, 18rem) minmax(0, 1fr) 8rem" isTight>
        <HeadingRow title="Alert">
          <span>{TITLES[counts]}</span>
          <span>Resolved on its own</span>
        </HeadingRow>
        <LimitedRows entries={alerts} limit={ALERT_LIMIT}>
          {({
            alertname,
            pages,
            atNight,
            escalations,
            autoResolved,
            acknowledged,
            medianSecondsToAcknowledge: seconds,
          }) => (
            <Row key={alertname} isSelected={alertname === suggested}>
              <Item
                title={alertname || '(no alertname)'}
                detail={seconds !== null && `${acknowledged} acknowledged, typically after ${formatDelay(seconds)}`}
              />
              <Cell isBelow>
                <div className={classes.stack} role="img" aria-label={`${pages} ${counts}, ${atNight} at night`}>
                  {atNight > 0 && <i className={classes.atNight} style={toWidth(atNight)} />}
                  {pages > atNight && <i className={classes.byDay} style={toWidth(pages - atNight)} />}
                  <b>{pages}</b>
                </div>
              </Cell>
              <Cell>
                <span className="for-desktop">
                  {autoResolved} of {escalations}
                </span>
              </Cell>
            </Row>
          )}
        </LimitedRows>
      </Rows>
    </Card>
  );
}

/** Formats a time to acknowledge, rounded to minutes from one minute on, as `tocsin report` does. */
function formatDelay(seconds: number): string {
  return formatShortDuration(seconds < 60 ? seconds * 1_000 : Math.round(seconds / 60) * 60_000);
}
