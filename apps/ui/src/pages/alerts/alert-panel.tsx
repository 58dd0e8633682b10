import { ActionIcon, Button, Menu } from '@mantine/core';
import { findListedAlert, isPrometheusRule } from '@tocsin/api/alert-origin';
import type { Alert } from '@tocsin/api/live-events';
import type { EndedAlert } from '@tocsin/api/timeline';
import { listUpcoming } from '@tocsin/api/upcoming';
import { readAlertName } from '@tocsin/labels/label-set';
import { lazy, type ReactNode, Suspense, useEffect, useEffectEvent, useRef, useState } from 'react';
import { formatAlertAddress, formatAddress } from '../../browser/address';
import { changeParams, useParam } from '../../browser/use-address';
import { useIsSmall } from '../../browser/use-width';
import { CopyTextButton } from '../../components/copy-text-button';
import { ErrorBoundary } from '../../components/error-boundary';
import { ChevronIcon, CloseIcon, DotsIcon } from '../../components/icons';
import { LabelList } from '../../features/filter/label-list';
import { isInternalUrl, LinkedText, toSafeUrl } from '../../components/links';
import { usePageTitle } from '../../components/page-layout';
import { RowTexts } from '../../components/row-text';
import { Loading, NotLoaded } from '../../components/states';
import { DeliveryExplanations, useCurrentExplanation, useExplanation } from '../../features/explain/explain-alert';
import { RouteTree } from '../../features/explain/route-tree';
import type { FilterTerm } from '../../features/filter/term';
import { LazyConditionGraph } from '../../features/graph/lazy-condition-graph';
import { proposeSilenceForAlert, type SilenceProposal } from '../../features/silences/silence-proposal';
import { formatShortDuration } from '../../time/format-time';
import { ClockTime } from '../../time/times';
import { useLive } from '../../live/use-live';
import { useStoryEvents } from '../../features/timeline/use-timeline';
import { AlertDetails } from './alert-details';
import classes from './alert-panel.module.css';
import { type FiringPeriod, listSilencesDuring } from './firing-periods';
import { isFromCurrentServer, useAlertingRule } from './alerting-rule';
import { type ShownAlert, useAlertEnd, useEndedAlert, useFiringPeriods } from './use-alert-history';

const AlertChart = lazy(async () => ({ default: (await import('./alert-chart-view')).AlertChart }));
const AlertStory = lazy(() => import('../../features/timeline/alert-story'));

const NOTIFICATIONS = 'notifications';

interface Props {
  readonly fingerprint: string;
  /** Undefined if the alert is not firing. */
  readonly alert: Alert | undefined;
  /** The screen that the panel belongs to. Defaults to `Alerts`. */
  readonly from?: string;
  readonly onClose: () => void;
  readonly onSilence: (request: SilenceProposal) => void;
  /** Called when the user presses a label. */
  readonly onFilter: (term: FilterTerm) => void;
  /** Whether the explanation of the notifications starts open. */
  readonly showNotifications: boolean;
}

/** Renders the details of one alert in a panel beside the list. */
export function AlertPanel(props: Props) {
  const { fingerprint, alert, from = 'Alerts', onClose, onFilter, onSilence, showNotifications } = props;
  const coversScreen = useIsSmall();
  // An alert that resolves while the panel is open stays visible.
  const [lastKnown, setLastKnown] = useState(alert);
  if (alert !== undefined && alert !== lastKnown) setLastKnown(alert);
  const isResolved = alert === undefined;
  useCurrentExplanation(alert ?? lastKnown);
  const ended = useEndedAlert(fingerprint, isResolved);
  const shown = alert ?? lastKnown ?? (ended ? toAlert(ended) : undefined);
  // Move the focus into the panel, so that keyboard navigation continues there.
  const panel = useRef<HTMLElement>(null);
  useEffect(() => panel.current?.focus({ preventScroll: true }), []);
  const title = shown === undefined ? fingerprint : readAlertName(shown.labels) || 'Alert';
  usePageTitle(title);
  // The timeline and the sections below it appear together, so that none of them shifts the others.
  const sources = [useExplanation(shown?.labels ?? {}), useStoryEvents(fingerprint)];
  const isLoaded = sources.every(({ isLoading, isFetched }) => isFetched || !isLoading);
  const [isComplete, setComplete] = useState(false);
  if (isLoaded && !isComplete) setComplete(true);
  // The link **Silence** in a notification opens the dialog on top of the panel.
  const asksToSilence = useParam('silence') !== '';
  const isKnown = shown !== undefined;
  const openSilenceDialog = useEffectEvent(() => shown && onSilence(proposeSilenceForAlert(shown.labels)));
  useEffect(() => {
    if (!asksToSilence || !isKnown) return;
    changeParams({ silence: '' });
    openSilenceDialog();
  }, [asksToSilence, isKnown]);
  const source = toSafeUrl(shown?.generatorURL ?? '');
  const text = shown && new RowTexts([shown]).describeAlert(shown);

  return (
    <aside
      ref={panel}
      className={classes.panel}
      aria-label="Alert"
      tabIndex={-1}
      data-own-screen={coversScreen || undefined}
    >
      <div className={classes.head}>
        <Button className={classes.back} variant="subtle" leftSection={<ChevronIcon />} onClick={onClose}>
          {from}
        </Button>
        <h2>{title}</h2>
        <Menu position="bottom-end">
          <Menu.Target>
            <ActionIcon aria-label="More about this alert">
              <DotsIcon />
            </ActionIcon>
          </Menu.Target>
          <Menu.Dropdown className={classes.menu}>
            <CopyTextButton isInMenu text={new URL(formatAlertAddress(fingerprint), location.href).href}>
              Copy link
            </CopyTextButton>
            <CopyTextButton isInMenu text={JSON.stringify(shown ?? {}, null, 2)}>
              Copy JSON
            </CopyTextButton>
            {source !== null && isInternalUrl(source) && (
              <Menu.Item component="a" href={source} target="_blank" rel="noreferrer noopener">
                Source at {new URL(source).host}
              </Menu.Item>
            )}
          </Menu.Dropdown>
        </Menu>
        <ActionIcon className={classes.close} aria-label="Close" onClick={onClose}>
          <CloseIcon />
        </ActionIcon>
      </div>
      <div className={classes.body}>
        {!shown &&
          (ended === undefined ? (
            <Loading />
          ) : (
            <p>Tocsin has no data for this alert. If you were paged for it, the problem may go on.</p>
          ))}
        {shown && (
          <>
            <p className="dimmed">{text && [...text.places, ...text.affected].join(' · ')}</p>
            <AlertDetails
              alert={shown}
              isResolved={isResolved}
              onSilence={() => onSilence(proposeSilenceForAlert(shown.labels))}
            >
              <ErrorBoundary what="the graph">
                <AlertGraph alert={shown} isResolved={isResolved} />
              </ErrorBoundary>
            </AlertDetails>
          </>
        )}
        <ErrorBoundary what="the timeline">
          <Suspense>
            {isComplete && (
              <Story fingerprint={fingerprint} alert={alert}>
                <Suspense>{shown !== undefined && <AlertChart alert={shown} isResolved={isResolved} />}</Suspense>
              </Story>
            )}
            {shown && isComplete && (
              <>
                <Notifications alert={shown} isResolved={isResolved} isInitiallyOpen={showNotifications} />
                <CollapsedSection title="Labels" summary={Object.keys(shown.labels).join(', ')}>
                  <LabelList labels={shown.labels} onFilter={onFilter} />
                </CollapsedSection>
                <Routing alert={shown} />
                <PreviouslyFiring alert={shown} isResolved={isResolved} />
              </>
            )}
          </Suspense>
        </ErrorBoundary>
      </div>
    </aside>
  );
}

/** Opens the explanation of the notifications, and scrolls to it. */
export function scrollToNotifications(): void {
  const section = document.querySelector<HTMLDetailsElement>(`details#${NOTIFICATIONS}`);
  if (section === null) return;
  section.open = true;
  section.scrollIntoView({ block: 'start', behavior: 'smooth' });
}

function toAlert({ fingerprint, labels, annotations, startsAtMs, generatorURL }: EndedAlert): Alert {
  const alert = { fingerprint, labels, annotations, startsAt: startsAtMs, groups: [] };
  return generatorURL === undefined ? alert : { ...alert, generatorURL };
}

interface SectionProps {
  readonly id?: string;
  readonly title: string;
  readonly summary: ReactNode;
  readonly children: ReactNode;
}

/** Renders a collapsed section with `summary` beside its title. The content is mounted only while it is open. */
function CollapsedSection({ id, title, summary, children }: SectionProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details id={id} className={classes.folded} open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <h3>{title}</h3>
        <span className="small-print ellipsis">{summary}</span>
        <ChevronIcon />
      </summary>
      {isOpen && children}
    </details>
  );
}

/** Tells what happened to the alert and, if it is firing, what happens next. `children` go with the raw events. */
function Story({ fingerprint, alert, children }: Pick<Props, 'fingerprint' | 'alert'> & { children: ReactNode }) {
  const { data } = useExplanation(alert?.labels ?? {});
  const upcoming =
    alert === undefined || data === undefined ? [] : listUpcoming(data, Object.keys(alert.acknowledgements ?? {}));
  return (
    <section className={classes.timeline}>
      <h3>Timeline</h3>
      <AlertStory
        fingerprint={fingerprint}
        startsAtMs={alert?.startsAt ?? null}
        upcoming={upcoming}
        hasFigures={alert === undefined}
      >
        {children}
      </AlertStory>
    </section>
  );
}

interface NotificationsProps extends ShownAlert {
  readonly isInitiallyOpen: boolean;
}

/** Explains each notification. Once the notifier has dropped a resolved alert, only its timeline can tell. */
function Notifications({ alert, isResolved, isInitiallyOpen }: NotificationsProps) {
  const query = useExplanation(alert.labels);
  const { data, error } = query;
  const isLoaded = data !== undefined;
  useEffect(() => {
    if (isInitiallyOpen) scrollToNotifications();
  }, [isInitiallyOpen, isLoaded]);
  if (isResolved && (data ? !data.alert : error)) return null;
  return (
    <CollapsedSection id={NOTIFICATIONS} title="Notifications" summary="why each was or wasn't sent">
      {data === undefined ? <NotLoaded query={query} /> : <DeliveryExplanations explanation={data} />}
    </CollapsedSection>
  );
}

function Routing({ alert }: { alert: Alert }) {
  const { data } = useExplanation(alert.labels);
  return (
    <CollapsedSection title="Routing" summary={data?.groups.map(({ receiver }) => receiver).join(', ')}>
      {data && <RouteTree root={data.route} />}
    </CollapsedSection>
  );
}

/**
 * Graphs the alert's series. Renders nothing for an alert from another Prometheus, whose metrics may differ from ours.
 */
function AlertGraph({ alert, isResolved }: ShownAlert) {
  const { labels, startsAt } = alert;
  const endMs = useAlertEnd(alert, isResolved);
  const rule = useAlertingRule(alert);
  const { hasMetrics = true } = useLive().evaluator;
  if (!hasMetrics || rule === null || rule?.datasourceType === 'vlogs') return null;
  // The series has the labels from before alert relabeling.
  const evaluated = findListedAlert(rule?.alerts ?? null, labels)?.labels ?? labels;
  const isOfPrometheus = rule !== undefined && isPrometheusRule(rule);
  return (
    <LazyConditionGraph
      rule={rule}
      alert={evaluated}
      firing={[{ startMs: startsAt, endMs }]}
      confirmSource={isOfPrometheus ? (signal) => isFromCurrentServer(alert, signal) : undefined}
    />
  );
}

const MAX_PERIODS = 5;

/** Lists the alert's earlier firing periods and their silences. Renders nothing if there are none. */
function PreviouslyFiring({ alert, isResolved }: ShownAlert) {
  const { fingerprint, labels } = alert;
  const { data } = useFiringPeriods(fingerprint, isResolved);
  if (data === undefined) return null;
  // Skip the most recent period, which the rest of the panel describes.
  const periods = data.periods.slice(1);
  const [previous] = periods;
  if (previous === undefined) return null;
  return (
    <CollapsedSection title={`Previously firing (${periods.length})`} summary={<PeriodText period={previous} />}>
      <ul>
        {periods.slice(0, MAX_PERIODS).map((period) => (
          <li key={period.startMs ?? period.endMs}>
            <PeriodText period={period} />
            {listSilencesDuring(period, labels, data.silences).map(({ id, createdBy, comment }) => (
              <span key={id}>
                , <a href={formatAddress(['silences', id])}>silenced</a>{' '}
                {createdBy === '' ? '(no author)' : `by ${createdBy}`}: <LinkedText>{comment}</LinkedText>
              </span>
            ))}
          </li>
        ))}
      </ul>
    </CollapsedSection>
  );
}

function PeriodText({ period: { startMs, endMs } }: { period: FiringPeriod }) {
  if (startMs === null) return <>until {endMs !== null && <ClockTime at={endMs} />}</>;
  return (
    <>
      <ClockTime at={startMs} />
      {endMs === null ? ', end unknown' : ` for ${formatShortDuration(endMs - startMs)}`}
    </>
  );
}
