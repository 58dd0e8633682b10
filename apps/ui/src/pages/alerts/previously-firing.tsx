import type { Alert } from '@tocsin/api/live-events';
import { formatAddress } from '../../browser/address';
import { LinkedText } from '../../components/linked-text';
import { durationText } from '../../time/format-time';
import { ClockTime } from '../../time/times';
import classes from './alert-panel.module.css';
import { type FiringPeriod, silencesDuring } from './firing-periods';
import { PanelSection } from './panel-section';
import { useFiringPeriods } from './use-ended-alert';

const MAX_PERIODS = 5;

/** When the alert was firing before, and who silenced it then. Nothing if it never was. */
export function PreviouslyFiring({ alert, isResolved }: { alert: Alert; isResolved: boolean }) {
  const { fingerprint, labels } = alert;
  const { data } = useFiringPeriods(fingerprint, isResolved);
  if (data === undefined) return null;
  // The latest period is the one that the panel is about.
  const periods = data.periods.slice(1);
  if (periods.length === 0) return null;
  return (
    <PanelSection title={`Previously firing (${periods.length})`}>
      <ul className={classes.periods}>
        {periods.slice(0, MAX_PERIODS).map((period) => (
          <li key={period.startMs ?? period.endMs}>
            <PeriodText period={period} />
            {silencesDuring(period, labels, data.silences).map(({ id, createdBy, comment }) => (
              <span key={id}>
                , <a href={formatAddress(['silences', id])}>silenced</a>{' '}
                {createdBy === '' ? '(no author)' : `by ${createdBy}`}: <LinkedText>{comment}</LinkedText>
              </span>
            ))}
          </li>
        ))}
      </ul>
    </PanelSection>
  );
}

function PeriodText({ period: { startMs, endMs } }: { period: FiringPeriod }) {
  if (startMs === null) return <>until {endMs !== null && <ClockTime ms={endMs} />}</>;
  return (
    <>
      <ClockTime ms={startMs} />
      {endMs === null ? ', end unknown' : ` for ${durationText(endMs - startMs)}`}
    </>
  );
}
