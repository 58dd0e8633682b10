import type { IntegrationHistory } from '@tocsin/api/timeline';
import { formatAddress } from '../../browser/address';
import { useSettings } from '../../browser/settings.client';
import { clockText } from '../../time/format-time';
import { ClockTime, useNow } from '../../time/times';
import { CHART_HEIGHT, CHART_HOURS, countsText, fallbackText, hourBars } from './notification-history';
import classes from './receivers.module.css';

/** Width of an hour, px. */
const HOUR_WIDTH = 5;

interface Props {
  readonly receiver: string;
  readonly history: IntegrationHistory;
}

/** The notifications to one integration by hour, and their numbers. */
export function NotificationChart({ receiver, history: { hours } }: Props) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  const params = [
    ['to', receiver],
    ['show', 'notifications'],
  ] as const;
  return (
    <div className={classes.history}>
      <svg className={classes.chart} width={CHART_HOURS * HOUR_WIDTH} height={CHART_HEIGHT + 1} aria-hidden>
        {hourBars(hours, nowMs).map(({ index, atMs, text, parts }) => (
          <g key={index}>
            <title>{`${clockText(atMs, nowMs, zone)}: ${text}`}</title>
            {parts.map(({ kind, y, height }) => (
              <rect key={kind} data-kind={kind} x={index * HOUR_WIDTH} y={y} width={HOUR_WIDTH - 1} height={height} />
            ))}
          </g>
        ))}
        <line x2="100%" y1={CHART_HEIGHT + 0.5} y2={CHART_HEIGHT + 0.5} />
      </svg>
      <a href={formatAddress(['history'], params)}>{countsText(hours)}</a>
    </div>
  );
}

/** Why fallback messages were sent. */
export function FallbackNote({ fallback }: { fallback: NonNullable<IntegrationHistory['fallback']> }) {
  return (
    <p className={classes.fallback}>
      {fallbackText(fallback)}, last at <ClockTime ms={Date.parse(fallback.at)} />: {fallback.error}
    </p>
  );
}
