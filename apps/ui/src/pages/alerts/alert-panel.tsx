import { ActionIcon } from '@mantine/core';
import type { Alert } from '@tocsin/api/live-events';
import type { EndedAlert } from '@tocsin/api/timeline';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { formatAddress } from '../../browser/address';
import { CloseIcon } from '../../components/icons';
import { LinkedText } from '../../components/links';
import { usePageTitle } from '../../components/page-layout';
import { Loading } from '../../components/states';
import { ExplainAlert, useCurrentExplanation, useExplanation } from '../../explain/explain-alert';
import { LazyConditionGraph, SourceLink } from '../../graph/lazy-condition-graph';
import { HistoryList } from '../../history/history-list';
import { labelOf } from '../../live/alert-properties';
import { proposalForAlert, type SilenceProposal } from '../../silencing/silence-proposal';
import { durationText } from '../../time/format-time';
import { ClockTime } from '../../time/times';
import { Timeline } from '../../timeline/timeline';
import { AlertChart } from './alert-chart-view';
import { AlertDetails } from './alert-details';
import classes from './alert-panel.module.css';
import { type FiringPeriod, silencesDuring } from './firing-periods';
import { useAlertEnd, useAlertingRule, useEndedAlert, useFiringPeriods } from './use-alert-history';

const NOTIFICATIONS = 'notifications';

interface Props {
  readonly fingerprint: string;
  /** Undefined: the alert is not firing. */
  readonly alert: Alert | undefined;
  readonly onClose: () => void;
  readonly onSilence: (request: SilenceProposal) => void;
  /** `isAlt`: the label was pressed with the Alt key. */
  readonly onPressLabel: (name: string, value: string, isAlt: boolean) => void;
  /** Whether to scroll to the notifications at first. */
  readonly showNotifications: boolean;
}

/** Everything about one alert, beside the list. */
export function AlertPanel({ fingerprint, alert, onClose, onPressLabel, onSilence, showNotifications }: Props) {
  // An alert that resolves while the panel is open stays visible.
  const [lastKnown, setLastKnown] = useState(alert);
  if (alert !== undefined && alert !== lastKnown) setLastKnown(alert);
  const isResolved = alert === undefined;
  useCurrentExplanation(alert ?? lastKnown);
  const ended = useEndedAlert(fingerprint, isResolved);
  const shown = alert ?? lastKnown ?? (ended ? alertOf(ended) : undefined);
  useEffect(() => {
    if (showNotifications) scrollToNotifications('instant');
  }, [showNotifications]);
  // So that the keyboard continues in the panel.
  const panel = useRef<HTMLElement>(null);
  useEffect(() => panel.current?.focus({ preventScroll: true }), []);
  const title = shown === undefined ? fingerprint : labelOf(shown.labels, 'alertname') || 'Alert';
  usePageTitle(title);

  return (
    <aside ref={panel} className={classes.panel} aria-label="Alert" tabIndex={-1}>
      <div className={classes.head}>
        <h2>{title}</h2>
        <ActionIcon aria-label="Close" onClick={onClose}>
          <CloseIcon />
        </ActionIcon>
      </div>
      <div className={classes.body}>
        {shown === undefined ? (
          <NotKnown isLoading={ended === undefined} />
        ) : (
          <>
            <AlertChart alert={shown} isResolved={isResolved} />
            <AlertDetails
              alert={shown}
              isResolved={isResolved}
              onPressLabel={onPressLabel}
              onPressNotifications={() => scrollToNotifications()}
              onSilence={() => onSilence(proposalForAlert(shown.labels))}
            />
            <PanelSection title="Notifications" id={NOTIFICATIONS}>
              {isResolved ? <ResolvedNotifications alert={shown} /> : <ExplainAlert labels={shown.labels} />}
            </PanelSection>
            <AlertGraph alert={shown} isResolved={isResolved} />
            <PreviouslyFiring alert={shown} isResolved={isResolved} />
          </>
        )}
        <PanelSection title="Timeline">
          <Timeline query={{ fingerprint }} />
        </PanelSection>
      </div>
    </aside>
  );
}

export function scrollToNotifications(behavior: ScrollBehavior = 'smooth'): void {
  document.getElementById(NOTIFICATIONS)?.scrollIntoView({ block: 'start', behavior });
}

function alertOf({ fingerprint, labels, annotations, startsAtMs, generatorURL }: EndedAlert): Alert {
  const alert = { fingerprint, labels, annotations, startsAt: startsAtMs, groups: [] };
  return generatorURL === undefined ? alert : { ...alert, generatorURL };
}

function NotKnown({ isLoading }: { isLoading: boolean }) {
  return isLoading ? <Loading /> : <p>This alert is not firing, and there is no record of it.</p>;
}

interface PanelSectionProps {
  readonly title: string;
  readonly id?: string;
  readonly children: ReactNode;
}

function PanelSection({ title, id, children }: PanelSectionProps) {
  return (
    <section className={classes.section} id={id}>
      <h3>{title}</h3>
      {children}
    </section>
  );
}

/** What receivers were notified of. While the notifier still has the alert, also what they will be notified of. */
function ResolvedNotifications({ alert: { fingerprint, labels } }: { alert: Alert }) {
  const { data, error } = useExplanation(labels);
  if (data === undefined && !error) return <Loading />;
  if (data?.alert) return <ExplainAlert labels={labels} />;
  return <HistoryList query={{ kind: 'delivered,dead-letter', fingerprint }} />;
}

/** The series that the alert is about. Nothing if another Prometheus evaluates its rule, because our metrics may be different ones. */
function AlertGraph({ alert, isResolved }: { alert: Alert; isResolved: boolean }) {
  const { labels, startsAt, generatorURL = '' } = alert;
  const endMs = useAlertEnd(alert, isResolved);
  const rule = useAlertingRule(alert);
  if (!rule) return null;
  return (
    <LazyConditionGraph expr={rule.query} alert={labels} firing={[{ startMs: startsAt, endMs }]}>
      <SourceLink generatorURL={generatorURL} />
    </LazyConditionGraph>
  );
}

const MAX_PERIODS = 5;

/** When the alert was firing before, and who silenced it then. Nothing if it never was. */
function PreviouslyFiring({ alert, isResolved }: { alert: Alert; isResolved: boolean }) {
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
