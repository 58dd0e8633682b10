import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import type { Alert, Group } from '@tocsin/api/live-events';
import { memo } from 'react';
import { AcknowledgeIcon, ChevronIcon, DoubtIcon, SuppressedIcon, WarningIcon } from '../../components/icons';
import { LabelList } from '../../components/label-list';
import { useLastPushed } from '../../graph/last-pushes';
import { classOf, doubtOf, labelOf } from '../../live/alert-properties';
import { TimeFromNow } from '../../time/times';
import classes from './alert-rows.module.css';
import type { Placement } from './list-rows';
import { commonLabels, type Section, titleOf } from './sections';
import { SeverityCounts } from './severity-counts';

interface HeaderRowProps {
  readonly section: Section;
  readonly isExpanded: boolean;
  readonly onToggle: (section: Section) => void;
}

/** The header of a section: its labels, receivers and number of alerts. */
export const HeaderRow = memo(function HeaderRow({ section, isExpanded, onToggle }: HeaderRowProps) {
  const { labels, receivers, mutedBy, counts, acknowledgement, oldestMs } = section;
  const title = titleOf(section);
  const doubts = section.alerts.flatMap((alert) => doubtOf(alert) ?? []);
  return (
    <button
      type="button"
      className={classes.header}
      data-severity={section.class}
      data-main
      aria-expanded={isExpanded}
      onClick={() => onToggle(section)}
    >
      <span className={classes.chevron} data-open={isExpanded || undefined}>
        <ChevronIcon />
      </span>
      <span className={classes.heading}>
        {title !== '' && <strong className={classes.title}>{title}</strong>}
        <span className={classes.labels}>
          {Object.keys(labels).length === 0 && <span className={classes.note}>All alerts</span>}
          <LabelList labels={labels} without={title === '' ? [] : ['alertname']} />
          <span className={classes.commonLabels}>
            <LabelList labels={commonLabels(section)} />
          </span>
        </span>
      </span>
      <FailedMark groups={[...section.failed.values()]} isUndelivered={false} />
      {doubts.length > 0 && (
        <DoubtMark
          text={doubts.length < section.alerts.length ? `no data for ${doubts.length}` : 'no data'}
          title={`In doubt: ${doubts[0]}`}
        />
      )}
      {acknowledgement !== null && <AcknowledgedMark acknowledgement={acknowledgement} />}
      {mutedBy.length > 0 && (
        <span className={classes.muted} title={`Muted: ${mutedBy.join(', ')}`}>
          <SuppressedIcon />
          <span>muted: {mutedBy.join(', ')}</span>
        </span>
      )}
      <span className={classes.receivers} title="Receivers">
        {receivers.join(', ')}
      </span>
      <SeverityCounts counts={counts} />
      <span className={classes.age}>
        <TimeFromNow ms={oldestMs} />
      </span>
    </button>
  );
});

/** Marks what has a notification that failed or is retried. Nothing if `groups` is empty. */
function FailedMark({ groups, isUndelivered }: { groups: readonly Group[]; isUndelivered: boolean }) {
  if (groups.length === 0) return null;
  const failed = groups.flatMap((group) => group.failed ?? []);
  const retrying = groups.flatMap((group) => group.retrying ?? []);
  const titles = [
    failed.length > 0 ? `Notification failed: ${failed.join(', ')}` : '',
    retrying.length > 0 ? `Not delivered yet: ${retrying.join(', ')}` : '',
  ];
  const text = failed.length > 0 ? 'notification failed' : 'not delivered yet';
  return (
    <span className={classes.failed} title={titles.filter(Boolean).join('\n')}>
      <WarningIcon />
      <span>{isUndelivered ? 'nobody notified' : text}</span>
    </span>
  );
}

/** Marks what may no longer be true, because its data is missing or old. */
function DoubtMark({ text, title }: { text: string; title: string }) {
  return (
    <span className={classes.doubt} title={title}>
      <DoubtIcon />
      <span>{text}</span>
    </span>
  );
}

function isSame({ by, at, note }: Acknowledgement, other: Acknowledgement | null): boolean {
  return other?.by === by && other.at === at && other.note === note;
}

/** `acknowledged by bob, 12m ago`. */
function AcknowledgedMark({ acknowledgement: { by, at, note } }: { acknowledgement: Acknowledgement }) {
  return (
    <span className={classes.acknowledged} title={note}>
      <AcknowledgeIcon />
      <span>
        <span className={classes.detail}>acknowledged by </span>
        {by}
        <span className={classes.detail}>
          , <TimeFromNow ms={at} /> ago
        </span>
      </span>
    </span>
  );
}

interface AlertRowProps {
  readonly alert: Alert;
  readonly section: Section;
  readonly placement: Placement;
  readonly isOpen: boolean;
  readonly onOpen: (alert: Alert) => void;
}

/** One alert, without the labels that its header already shows. */
export const AlertRow = memo(function AlertRow({ alert, section, placement, isOpen, onOpen }: AlertRowProps) {
  const { labels, annotations, startsAt } = alert;
  const isStandalone = placement !== 'below header';
  const inactivity = section.inactive.get(alert.fingerprint) ?? null;
  const hidden = placement === 'instead of header' ? [] : Object.keys(section.labels);
  if (!isStandalone) hidden.push(...Object.keys(commonLabels(section)));
  const name = hidden.includes('alertname') ? '' : labelOf(labels, 'alertname');
  const summary = ['summary', 'message', 'title', 'description'].map((key) => labelOf(annotations, key)).find(Boolean);
  const doubt = doubtOf(alert);
  const lastPushed = useLastPushed(labels);
  return (
    <button
      type="button"
      className={classes.alert}
      data-severity={classOf(alert, inactivity)}
      data-main
      data-standalone={isStandalone || undefined}
      aria-current={isOpen || undefined}
      onClick={() => onOpen(alert)}
    >
      <span className={classes.text}>
        <span className={classes.line}>
          {name !== '' && <strong className={classes.title}>{name}</strong>}
          <LabelList labels={labels} without={[...hidden, 'alertname']} />
        </span>
        {summary !== undefined && <span className={classes.summary}>{summary}</span>}
      </span>
      <FailedMark
        groups={alert.groups.flatMap((id) => section.failed.get(id) ?? [])}
        isUndelivered={alert.undelivered === true}
      />
      {doubt !== undefined ? (
        <DoubtMark text="no data" title={`In doubt: ${doubt}`} />
      ) : (
        lastPushed !== null && <DoubtMark text={lastPushed} title={`Its metrics were ${lastPushed}`} />
      )}
      {typeof inactivity === 'string' ? (
        <span className={classes.suppression}>
          <SuppressedIcon />
          {inactivity}
        </span>
      ) : (
        // The header says it for all alerts below.
        inactivity !== null &&
        (isStandalone || !isSame(inactivity, section.acknowledgement)) && (
          <AcknowledgedMark acknowledgement={inactivity} />
        )
      )}
      {isStandalone && <span className={classes.receivers}>{section.receivers.join(', ')}</span>}
      <span className={classes.age}>
        <TimeFromNow ms={startsAt} />
      </span>
    </button>
  );
});
