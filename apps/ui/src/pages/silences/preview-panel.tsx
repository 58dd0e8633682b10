import type { Alert } from '@tocsin/api/live-events';
import { REPEAT, REPEAT_LOCATION } from '@tocsin/api/silences';
import { formatCount } from '@tocsin/common/format-count';
import { findCronWarning } from '@tocsin/common/time/cron-schedule';
import { memo } from 'react';
import { LabelList } from '../../features/filter/label-list';
import { Panel, PanelSection } from '../../components/screen';
import { toSentence } from '../../components/texts';
import { Note } from '../../components/tones';
import type { PlannedSeries } from './plan-series';
import type { Preview } from './preview';
import { describeSchedule } from './repeat';
import { NextTimes, PastAlertsSection, SeriesCalendar } from './series-sections';
import classes from './silence-form.module.css';

const MAX_ALERTS = 8;
const PAST_OCCURRENCES = 4;

interface PreviewPanelProps {
  /** The form's matchers, such as `{team="db"}`. Null while they are incomplete, and so is `preview`. */
  readonly filter: string | null;
  readonly preview: Preview | null;
  readonly warnings: readonly string[];
  readonly isUntilResolved: boolean;
  /** Null for a silence that doesn't repeat. */
  readonly series: PlannedSeries | null;
  readonly nowMs: number;
}

/** Renders when the silence in the form would apply, and which alerts it would affect. */
export function PreviewPanel({ filter, preview, warnings, isUntilResolved, series, nowMs }: PreviewPanelProps) {
  return (
    <Panel title="Preview">
      {series?.ok && <SeriesPreview series={series} filter={filter} nowMs={nowMs} />}
      <PanelSection title={describeCount(preview?.alerts, series !== null)}>
        <div className={classes.preview}>
          {warnings.map((warning) => (
            <Note key={warning} tone="warning">
              {warning}
            </Note>
          ))}
          {preview === null ? (
            <p className="dimmed">Enter matchers to see which alerts they affect.</p>
          ) : (
            <AffectedAlerts preview={preview} isUntilResolved={isUntilResolved} isRecurring={series !== null} />
          )}
        </div>
      </PanelSection>
    </Panel>
  );
}

function describeCount(alerts: readonly Alert[] | undefined, isRecurring: boolean): string {
  if (alerts === undefined) return 'Affected alerts';
  if (alerts.length === 0) return 'No firing alerts affected';
  return `${isRecurring ? 'Matches' : 'Silences'} ${formatCount(alerts.length, 'firing alert')}`;
}

interface SeriesPreviewProps extends Pick<PreviewPanelProps, 'filter' | 'nowMs'> {
  readonly series: PlannedSeries & { ok: true };
}

const SeriesPreview = memo(function SeriesPreview({ series, filter, nowMs }: SeriesPreviewProps) {
  const { occurrences, schedule } = series;
  const times = { occurrences, location: schedule[REPEAT_LOCATION] ?? 'UTC', nowMs };
  const warning = findCronWarning(schedule[REPEAT] ?? '');
  return (
    <>
      <div className={classes.preview}>
        <b>Repeats {describeSchedule(schedule)}</b>
        {warning !== null && <Note tone="warning">{toSentence(warning)}</Note>}
      </div>
      <SeriesCalendar {...times} />
      <NextTimes {...times} />
      {filter !== null && (
        <PastAlertsSection
          title="Would have silenced"
          note={`the last ${PAST_OCCURRENCES} times`}
          filter={filter}
          periods={occurrences.listPast(PAST_OCCURRENCES, nowMs)}
        />
      )}
    </>
  );
});

interface AffectedAlertsProps {
  readonly preview: Preview;
  readonly isUntilResolved: boolean;
  readonly isRecurring: boolean;
}

function AffectedAlerts({ preview, isUntilResolved, isRecurring }: AffectedAlertsProps) {
  const { alerts, silencedReceivers, affectedReceivers } = preview;
  if (alerts.length === 0 && isUntilResolved && !isRecurring) {
    return <Note tone="warning">No firing alert matches, so this silence would expire immediately.</Note>;
  }
  if (alerts.length === 0) {
    return (
      <p className="dimmed">New alerts that match will be silenced. If one outlasts the silence, it notifies then.</p>
    );
  }
  return (
    <>
      {!isRecurring && silencedReceivers.length > 0 && (
        <p>
          <strong>{silencedReceivers.join(', ')}</strong> {silencedReceivers.length === 1 ? 'gets' : 'get'} no
          notifications for any currently firing alert.
        </p>
      )}
      {!isRecurring && affectedReceivers.length > 0 && (
        <p className="dimmed">
          {affectedReceivers.join(', ')} still {affectedReceivers.length === 1 ? 'gets' : 'get'} notifications for other
          alerts.
        </p>
      )}
      <ul>
        {alerts.slice(0, MAX_ALERTS).map(({ fingerprint, labels }) => (
          <li key={fingerprint}>
            <strong>{labels['alertname']}</strong> <LabelList labels={labels} without={['alertname']} />
          </li>
        ))}
      </ul>
      {alerts.length > MAX_ALERTS && <p className="dimmed">and {alerts.length - MAX_ALERTS} more</p>}
    </>
  );
}
