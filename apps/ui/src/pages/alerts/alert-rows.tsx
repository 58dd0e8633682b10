import { ActionIcon, VisuallyHidden } from '@mantine/core';
import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import type { Alert, Group } from '@tocsin/api/live-events';
import { memo } from 'react';
import { acknowledge } from '../../acknowledging/acknowledging';
import { alertAddress } from '../../browser/address';
import { CopyLinkIcon } from '../../components/copy-text-button';
import { AcknowledgeIcon, ChevronIcon, DoubtIcon, SuppressedIcon, WarningIcon } from '../../components/icons';
import { LabelList } from '../../components/label-list';
import { addressWith } from '../../filter/filter-params';
import type { Term } from '../../filter/term';
import { useLastPushed } from '../../graph/metrics.client';
import { type AlertClass, byUrgency, classOf, doubtOf, labelOf } from '../../live/alert-properties';
import { proposalForAlert, proposalForGroup, type SilenceProposal } from '../../silencing/silence-proposal';
import { TimeFromNow } from '../../time/times';
import classes from './alert-rows.module.css';
import { commonLabels, type Placement, type Section, titleOf } from './sections';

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

const words = {
  critical: 'critical',
  warning: 'warning',
  none: 'other',
  info: 'info',
  acknowledged: 'acknowledged',
  suppressed: 'suppressed',
} as const satisfies Record<AlertClass, string>;

/** Coloured numbers of alerts. Screen readers also get the severity. */
function SeverityCounts({ counts }: { counts: Readonly<Record<AlertClass, number>> }) {
  return (
    <span className={classes.counts}>
      {byUrgency
        .filter((severity) => counts[severity] > 0)
        .map((severity) => (
          <span
            key={severity}
            className={classes.count}
            data-severity={severity}
            title={`${counts[severity]} ${words[severity]}`}
          >
            {counts[severity]}
            <VisuallyHidden> {words[severity]}</VisuallyHidden>
          </span>
        ))}
    </span>
  );
}

/** Buttons at the end of a group's row. */
export function SectionActions({ section, onSilence }: { section: Section; onSilence: (section: Section) => void }) {
  const { alerts, labels, acknowledgement } = section;
  const groups = groupsOfSection(section);
  const [only] = alerts.length === 1 ? alerts : [];
  const name = titleOf(only ?? section) || 'this group';
  const address = only === undefined ? addressWith('alerts', labels) : alertAddress(only.fingerprint);
  return (
    <span className={classes.actions}>
      {groups.length > 0 && (
        <ActionIcon
          className={acknowledgement === null ? '' : (classes.taken ?? '')}
          aria-label={acknowledgement === null ? `Acknowledge ${name}` : `Change acknowledgement of ${name}`}
          title={acknowledgement === null ? 'Acknowledge' : 'Change acknowledgement'}
          onClick={() => acknowledge({ groups, alerts })}
        >
          <AcknowledgeIcon />
        </ActionIcon>
      )}
      <ActionIcon aria-label={`Silence ${name}`} title="Silence (s)" onClick={() => onSilence(section)}>
        <SuppressedIcon />
      </ActionIcon>
      <CopyLinkIcon address={address} label={`Copy link to ${name}`} />
    </span>
  );
}

/** A group of one alert is silenced as that alert. `terms`: the filter that the section's alerts match. */
export function proposalForSection(section: Section, terms: readonly Term[]): SilenceProposal {
  const [only] = section.alerts.length === 1 ? section.alerts : [];
  if (only !== undefined) return proposalForAlert(only.labels);
  return proposalForGroup(section.labels, commonLabels(section), terms);
}

/** IDs of the notification groups that are acknowledged with the section. Alerts with a common label can be in many groups, with
 *  other alerts, so only those of a single alert count then. */
export function groupsOfSection({ groups, alerts }: Pick<Section, 'groups' | 'alerts'>): readonly string[] {
  const [only] = alerts.length === 1 ? alerts : [];
  return groups.length > 0 ? groups : (only?.groups ?? []);
}
