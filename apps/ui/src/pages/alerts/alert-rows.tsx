import { type Alert, NO_ONE_ON_CALL } from '@tocsin/api/live-events';
import { isUntilResolved } from '@tocsin/api/silences';
import { toIntegrationName } from '@tocsin/api/timeline';
import { countIf, unique } from '@tocsin/common/collections';
import { type ComponentProps, memo, useMemo } from 'react';
import { useAccess } from '../../access/use-access';
import { acknowledge } from '../../features/acknowledgements/acknowledging';
import { AcknowledgeIcon, ChevronIcon, NoDataIcon, SuppressedIcon, WarningIcon } from '../../components/icons';
import { breakName, type RowText, type RowTexts, omitGroupText, withName } from '../../components/row-text';
import { useLastPushed } from '../../features/graph/metrics';
import { classifyAlert, getDisplaySeverity, getLabel, getNoDataReason, hasFailure } from '../../live/alert-properties';
import { useShownState } from '../../live/use-live';
import { ClockTime, TimeFromNow } from '../../time/times';
import classes from './alert-rows.module.css';
import { isWatchdog, type Row, type Section, getAcknowledgeTarget } from './sections';
import { useSwipe } from './use-swipe';

/** The minimum list width, in pixels, that has room for the state and button columns. */
export const WIDE = 704;

export interface RowActions {
  readonly onPress: (row: Row) => void;
  readonly onSilence: (row: Row) => void;
}

interface Props extends RowActions {
  readonly row: Row;
  readonly texts: RowTexts;
  /** The width of the list in pixels. */
  readonly width: number;
  /** Whether the row's alert is open in the panel. */
  readonly isOpen: boolean;
}

/** Returns the `severity` label behind a row's color, if any. Alerts without the label only look like warnings. */
function findSeverityLabel(alerts: readonly Alert[], shown: Section['class']): string | undefined {
  const alert = alerts.find(({ labels }) => getDisplaySeverity(labels) === shown);
  return alert && getLabel(alert.labels, 'severity');
}

/** Renders the two-line row of an alert or group. Avoids Mantine components, which made filtering noticeably slow. */
export const ListRow = memo(function ListRow({ row, texts, width, isOpen, onPress, onSilence }: Props) {
  const { section, alert, isExpanded, isInside } = row;
  const isNarrow = width < WIDE;
  const target = getAcknowledgeTarget(row);
  const inactivity = alert ? (section.inactive.get(alert.fingerprint) ?? null) : section.inactivity;
  const severity = alert ? classifyAlert(alert, inactivity) : section.class;
  const spokenSeverity = findSeverityLabel(alert ? [alert] : section.alerts, severity);
  const isAcknowledged = inactivity !== null && typeof inactivity !== 'string';
  const { text, label } = useMemo(() => describeRow(row, texts), [row, texts]);
  const mayAct = useAccess().mayActOn(target.alerts);
  const { offset, handlers } = useSwipe(() => target.groups.length > 0 && acknowledge(target));
  // On a phone, only an expanded group has buttons. Those for a single alert are in its panel.
  const hasButtons = !isNarrow || isExpanded;
  const room = width - (isNarrow ? (hasButtons ? 166 : 70) : 400);
  const place = text.places.join(' · ');
  const [name, restOfName] = breakName(text.name, (part) => measureTextWidth(part, 600) <= room);
  const isPlaceBelow = restOfName !== '' || measureTextWidth(name, 600) + measureTextWidth(` · ${place}`, 400) > room;
  const nextPageMs = findNextPageMs(row);
  const states = <States section={section} alerts={target.alerts} inactivity={inactivity} nextPageMs={nextPageMs} />;
  return (
    <div
      className={classes.row}
      data-inside={isInside || undefined}
      data-unanswered={nextPageMs !== null || undefined}
      data-open={isOpen || undefined}
      data-swiped={offset === 0 ? undefined : offset > 0 ? 'right' : 'left'}
    >
      <button
        type="button"
        className={classes.main}
        style={{ translate: offset }}
        data-main
        data-severity={isWatchdog(section) ? 'suppressed' : severity}
        aria-expanded={alert ? undefined : isExpanded}
        aria-current={isOpen || undefined}
        onClick={() => onPress(row)}
        {...(mayAct && handlers)}
      >
        <span className={classes.chevron}>{!alert && <ChevronIcon />}</span>
        <span className={classes.title}>
          <strong>{name}</strong>
          {!isPlaceBelow && place !== '' && ` · ${place}`}
        </span>
        <span className={classes.what}>
          <span className={classes.affected}>
            {restOfName !== '' && <strong>{restOfName}</strong>}
            {isNarrow && states}
            {isPlaceBelow && place !== '' && <span>{place}</span>}
            {text.affected.length > 0 && <span>{text.affected.join(' · ')}</span>}
          </span>
          <span className={classes.summary}>{isWatchdog(section) ? 'Always fires, as it should.' : text.summary}</span>
        </span>
        {!isNarrow && <span className={classes.states}>{states}</span>}
        {!alert && (
          <span className={classes.count} data-severity={severity}>
            {section.alerts.length.toLocaleString('en')}
            <span className={classes.spoken}> alerts</span>
          </span>
        )}
        <span className={classes.age}>
          <TimeFromNow at={alert?.startsAt ?? section.oldestMs} isShort />
        </span>
        {inactivity === null && severity !== 'none' && spokenSeverity && (
          <span className={classes.spoken}>{spokenSeverity}</span>
        )}
      </button>
      {hasButtons && (
        <span className={classes.actions}>
          {mayAct && target.groups.length > 0 && (
            <button
              type="button"
              data-acknowledged={isAcknowledged || undefined}
              aria-label={isAcknowledged ? `Change acknowledgement of ${label}` : `Acknowledge ${label}`}
              title={isAcknowledged ? 'Change acknowledgement' : 'Acknowledge'}
              onClick={() => acknowledge(target)}
            >
              <AcknowledgeIcon />
            </button>
          )}
          {mayAct && (
            <button type="button" aria-label={`Silence ${label}`} title="Silence (s)" onClick={() => onSilence(row)}>
              <SuppressedIcon />
            </button>
          )}
        </span>
      )}
    </div>
  );
});

/** Returns when the next page is due for a row whose escalation has run out, in epoch ms. Null for any other row. */
function findNextPageMs({ section: { unanswered }, alert }: Row): number | null {
  if (alert !== null) return unanswered.get(alert.fingerprint) ?? null;
  return unanswered.size === 0 ? null : [...unanswered.values()].reduce((a, b) => Math.min(a, b));
}

/** Returns the row's text, and a `label` that lets screen readers tell the buttons of different rows apart. */
function describeRow({ section, alert, isInside }: Row, texts: RowTexts): { text: RowText; label: string } {
  const isUrgent = (one: Alert) => classifyAlert(one, section.inactive.get(one.fingerprint) ?? null) === section.class;
  const full = alert ? texts.describeAlert(alert, section.labels) : texts.describeGroup(section, isUrgent);
  const text = isInside ? omitGroupText(full, texts.describeGroup(section, isUrgent)) : full;
  const details = alert ? full.affected : [section.labels['severity']];
  const label = [full.name, ...full.places, ...details].filter(Boolean).join(', ') || 'all alerts';
  if (text.name !== '' || alert) return { text: withName(text), label };
  // Find a fallback name for a group whose labels are empty or are shown above the list.
  const own = Object.entries(section.labels).map(([name, value]) => value || `No ${name}`);
  const isNamed = section.alerts.some(({ labels }) => labels['alertname']);
  const [name = own[0] ?? (isNamed ? 'All alerts' : 'No alertname'), ...places] = text.places;
  return { text: { ...text, name, places }, label };
}

const ruler = document.createElement('canvas').getContext('2d')!;
/** Read lazily on the first render, because the theme's font isn't applied before then. */
let fontFamily: string | undefined;
const NAME_SIZE = 0.9375 * parseFloat(getComputedStyle(document.documentElement).fontSize);

/** Measures a first-line text in pixels. It uses a canvas, because measuring the DOM would force a reflow per row. */
function measureTextWidth(text: string, weight: number): number {
  fontFamily ??= getComputedStyle(document.body).fontFamily;
  ruler.font = `${weight} ${NAME_SIZE}px ${fontFamily}`;
  return ruler.measureText(text).width;
}

interface StatesProps extends Pick<Section, 'alerts' | 'inactivity'> {
  readonly section: Section;
  /** Null unless the escalation has run out. */
  readonly nextPageMs: number | null;
}

/** Renders badges for unusual states: a failed notification, no data, an acknowledgement, or a suppression. */
function States({ section, alerts, inactivity, nextPageMs }: StatesProps) {
  const [first] = alerts as [Alert];
  const { groups: all } = useShownState();
  const ids = section.groups.length > 0 ? section.groups : unique(alerts.flatMap((alert) => alert.groups));
  const own = ids.filter((id) => alerts.length > 1 || first.groups.includes(id)).map((id) => all.get(id));
  const groups = own.filter(hasFailure);
  const failed = groups.flatMap((group) => group.failed ?? []);
  const unreachable = new Set(failed.map((key) => toIntegrationName(key).receiver));
  const failure = failed.length > 0 ? `${[...unreachable].join(', ')} not notified` : 'not delivered yet';
  const isInGap = groups.some((group) => group.unreachable === NO_ONE_ON_CALL);
  const noDataReasons = alerts.flatMap((alert) => getNoDataReason(alert) ?? []);
  const lastPushed = useLastPushed(first.labels);
  const inactiveCount = countIf(alerts, ({ fingerprint }) => section.inactive.has(fingerprint));
  return (
    <>
      {groups.length > 0 && (
        <State kind="failed" title={[...failed, ...groups.flatMap((group) => group.retrying ?? [])].join(', ')}>
          {isInGap ? 'no one is on call' : alerts.every(({ undelivered }) => undelivered) ? 'no one notified' : failure}
        </State>
      )}
      {nextPageMs !== null && <State kind="failed">No one acknowledged</State>}
      {noDataReasons.length > 0 && (
        <State kind="noData" title={`No data: ${noDataReasons[0]}`}>
          {noDataReasons.length < alerts.length ? `no data for ${noDataReasons.length}` : 'no data'}
        </State>
      )}
      {noDataReasons.length === 0 && alerts.length === 1 && lastPushed !== null && (
        <State kind="noData">{lastPushed}</State>
      )}
      {nextPageMs !== null && (
        <span className={classes.nextPage}>
          next page at <ClockTime at={nextPageMs} />
        </span>
      )}
      {inactivity === null && inactiveCount > 0 && (
        <span className="dimmed">{alerts.length - inactiveCount} active</span>
      )}
      {typeof inactivity === 'string' && (
        <State kind="suppressed" title={own[0]?.mutedBy?.join(', ')}>
          {inactivity === 'silenced' ? <Silenced alert={first} /> : inactivity}
        </State>
      )}
      {inactivity !== null && typeof inactivity !== 'string' && (
        <State kind="acknowledged" title={inactivity.note}>
          <span className={classes.detail}>acknowledged by </span>
          {inactivity.by}
        </State>
      )}
    </>
  );
}

const icons = { failed: WarningIcon, noData: NoDataIcon, suppressed: SuppressedIcon, acknowledged: AcknowledgeIcon };

function State({ kind, ...props }: ComponentProps<'span'> & { kind: keyof typeof icons }) {
  const Icon = icons[kind];
  return (
    <span className={classes.state} data-kind={kind} title={props.title}>
      <Icon />
      {props.children}
    </span>
  );
}

function Silenced({ alert: { silencedBy = [] } }: { alert: Alert }) {
  const { silences } = useShownState();
  const known = silencedBy.flatMap((id) => silences.get(id) ?? []);
  if (known.length === 0) return 'silenced';
  const endMs = Math.max(...known.map(({ endsAt }) => Date.parse(endsAt)));
  return (
    <>
      <span className={classes.detail}>silenced</span> until{' '}
      {known.some(isUntilResolved) ? 'resolved' : <ClockTime at={endMs} />}
    </>
  );
}
