import { ActionIcon, Button, Menu } from '@mantine/core';
import { useMediaQuery } from '@mantine/hooks';
import type { Alert } from '@tocsin/api/live-events';
import type { EndedAlert } from '@tocsin/api/timeline';
import { lazy, type ReactNode, Suspense, useEffect, useRef, useState } from 'react';
import { formatAlertAddress, formatAddress, param } from '../../browser/address';
import { changeParams, useAddress } from '../../browser/use-address';
import { CopyTextButton } from '../../components/copy-text-button';
import { ChevronIcon, CloseIcon, DotsIcon } from '../../components/icons';
import { LabelList } from '../../components/label-list';
import { isInternalUrl, LinkedText, toSafeUrl } from '../../components/links';
import { usePageTitle } from '../../components/page-layout';
import { RowTexts } from '../../components/row-text';
import { Loading, NotLoaded } from '../../components/states';
import { DeliveryExplanations, useCurrentExplanation, useExplanation } from '../../explain/explain-alert';
import { RouteTree } from '../../explain/route-tree';
import { LazyConditionGraph } from '../../graph/lazy-condition-graph';
import { getLabel } from '../../live/alert-properties';
import { proposeSilenceForAlert, type SilenceProposal } from '../../silencing/silence-proposal';
import { formatShortDuration } from '../../time/format-time';
import { ClockTime } from '../../time/times';
import type { StoryEntry } from '../../timeline/story';
import { AlertDetails } from './alert-details';
import classes from './alert-panel.module.css';
import { type FiringPeriod, listSilencesDuring } from './firing-periods';
import { useAlertEnd, useAlertingRule, useEndedAlert, useFiringPeriods } from './use-alert-history';

const AlertChart = lazy(async () => ({ default: (await import('./alert-chart-view')).AlertChart }));
const AlertStory = lazy(() => import('../../timeline/alert-story'));

const NOTIFICATIONS = 'notifications';

interface Props {
  readonly fingerprint: string;
  /** Undefined if the alert is not firing. */
  readonly alert: Alert | undefined;
  /** The screen that the panel belongs to. Defaults to `Alerts`. */
  readonly from?: string;
  readonly onClose: () => void;
  readonly onSilence: (request: SilenceProposal) => void;
  /** `isAlt` is true if the user held the Alt key. */
  readonly onPressLabel: (name: string, value: string, isAlt: boolean) => void;
  /** Whether to scroll to the notifications when the panel opens. */
  readonly showNotifications: boolean;
}

/** Renders the details of one alert in a panel beside the list. */
export function AlertPanel(props: Props) {
  const { fingerprint, alert, from = 'Alerts', onClose, onPressLabel, onSilence, showNotifications } = props;
  const coversScreen = useMediaQuery('(max-width: 55em)', false, { getInitialValueInEffect: false });
  // Whoever looks at the past wants the story first. It doesn't move if the alert ends while the panel is open.
  const [isStoryFirst] = useState(alert === undefined || from === 'History');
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
  const title = shown === undefined ? fingerprint : getLabel(shown.labels, 'alertname') || 'Alert';
  usePageTitle(title);
  const { isLoading, isFetched } = useExplanation(shown?.labels ?? {});
  // Delay the lower sections until the explanation has loaded. "Who was paged" appears then, and would shift them.
  const isComplete = isFetched || !isLoading;
  useEffect(() => {
    if (showNotifications) scrollToNotifications('instant');
  }, [showNotifications, isComplete]);
  // The link **Silence** in a notification opens the dialog on top of the panel.
  const asksToSilence = param(useAddress().params, 'silence') !== '';
  useEffect(() => {
    if (!asksToSilence || shown === undefined) return;
    changeParams({ silence: '' });
    onSilence(proposeSilenceForAlert(shown.labels));
  }, [asksToSilence, shown === undefined]);
  const timeline = (
    <CollapsedSection title="Timeline" summary="what happened and when" isInitiallyOpen={isStoryFirst}>
      <Story fingerprint={fingerprint} alert={alert} />
      <Suspense>{shown !== undefined && <AlertChart alert={shown} isResolved={isResolved} />}</Suspense>
    </CollapsedSection>
  );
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
        <Button className={classes.back ?? ''} variant="subtle" leftSection={<ChevronIcon />} onClick={onClose}>
          {from}
        </Button>
        <h2>{title}</h2>
        <Menu position="bottom-end">
          <Menu.Target>
            <ActionIcon aria-label="More about this alert">
              <DotsIcon />
            </ActionIcon>
          </Menu.Target>
          <Menu.Dropdown className={classes.menu ?? ''}>
            <CopyTextButton isInMenu text={new URL(formatAlertAddress(fingerprint), location.href).href}>
              Copy link
            </CopyTextButton>
            <CopyTextButton isInMenu text={JSON.stringify(shown ?? {}, null, 2)}>
              Copy JSON
            </CopyTextButton>
            <Menu.Item onClick={() => scrollToNotifications()}>Notifications</Menu.Item>
            {source !== null && isInternalUrl(source) && (
              <Menu.Item component="a" href={source} target="_blank" rel="noreferrer noopener">
                Source at {new URL(source).host}
              </Menu.Item>
            )}
          </Menu.Dropdown>
        </Menu>
        <ActionIcon className={classes.close ?? ''} aria-label="Close" onClick={onClose}>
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
              <AlertGraph alert={shown} isResolved={isResolved} />
            </AlertDetails>
          </>
        )}
        {isComplete && isStoryFirst && timeline}
        {shown && isComplete && (
          <>
            {!isResolved && <PagedPeople alert={shown} />}
            <Notifications alert={shown} isResolved={isResolved} />
            <CollapsedSection title="Labels" summary={Object.keys(shown.labels).join(', ')}>
              <LabelList labels={shown.labels} onPress={onPressLabel} />
            </CollapsedSection>
            <Routing alert={shown} />
            <PreviouslyFiring alert={shown} isResolved={isResolved} />
          </>
        )}
        {isComplete && !isStoryFirst && timeline}
      </div>
    </aside>
  );
}

export function scrollToNotifications(behavior: ScrollBehavior = 'smooth'): void {
  document.getElementById(NOTIFICATIONS)?.scrollIntoView({ block: 'start', behavior });
}

function toAlert({ fingerprint, labels, annotations, startsAtMs, generatorURL }: EndedAlert): Alert {
  const alert = { fingerprint, labels, annotations, startsAt: startsAtMs, groups: [] };
  return generatorURL === undefined ? alert : { ...alert, generatorURL };
}

interface SectionProps {
  readonly title: string;
  readonly summary: ReactNode;
  readonly isInitiallyOpen?: boolean;
  readonly children: ReactNode;
}

/** Renders a collapsed section with `summary` beside its title. The content is mounted only while it is open. */
function CollapsedSection({ title, summary, isInitiallyOpen = false, children }: SectionProps) {
  const [isOpen, setOpen] = useState(isInitiallyOpen);
  return (
    <details className={classes.folded} open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <h3>{title}</h3>
        <span className="small-print ellipsis">{summary}</span>
        <ChevronIcon />
      </summary>
      {isOpen && children}
    </details>
  );
}

const PAGE_STATE_TEXTS = {
  paged: 'Paged',
  waiting: 'Waiting to be sent',
  unreachable: 'Unreachable',
  next: 'Next, if no one acknowledges',
};

/** Lists who was paged and who is next. Renders nothing if there is no escalation or this alert is suppressed. */
function PagedPeople({ alert }: { alert: Alert }) {
  const { groups = [], answers = [] } = useExplanation(alert.labels).data ?? {};
  const own = groups.filter(({ id }) => answers.some(({ group, state }) => group === id && state !== 'suppressed'));
  const pages = own.flatMap((group) => group.pages ?? []);
  if (pages.length === 0) return null;
  return (
    <section className={classes.pages}>
      <h3>Who was paged</h3>
      {pages.map(({ name, at, state, contact }, index) => (
        <div key={index} data-state={state}>
          <b>{name}</b> <ClockTime ms={Date.parse(at)} />{' '}
          <span>{contact === undefined ? PAGE_STATE_TEXTS[state] : `${contact}, if no one acknowledges`}</span>
        </div>
      ))}
    </section>
  );
}

/** Tells what happened to the alert and, if it is firing, who is paged next. */
function Story({ fingerprint, alert }: Pick<Props, 'fingerprint' | 'alert'>) {
  const { groups = [] } = useExplanation(alert?.labels ?? {}).data ?? {};
  const next = groups.flatMap(({ pages = [] }) => pages.filter(({ state }) => state === 'next'));
  const upcoming = next.map(({ name, at }): StoryEntry => {
    return { atMs: Date.parse(at), kind: 'waiting', subject: name, action: 'is paged unless someone acknowledges' };
  });
  return (
    <Suspense fallback={<Loading />}>
      <AlertStory fingerprint={fingerprint} upcoming={upcoming.sort((a, b) => a.atMs - b.atMs)} />
    </Suspense>
  );
}

/** Shows who was notified and why. Once the notifier has dropped a resolved alert, only its timeline can tell. */
function Notifications({ alert, isResolved }: { alert: Alert; isResolved: boolean }) {
  const query = useExplanation(alert.labels);
  const { data, error } = query;
  if (isResolved && (data ? !data.alert : error)) return null;
  return (
    <section className={classes.notifications} id={NOTIFICATIONS}>
      <h3>Notifications</h3>
      {data === undefined ? <NotLoaded query={query} /> : <DeliveryExplanations explanation={data} />}
    </section>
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
function AlertGraph({ alert, isResolved }: { alert: Alert; isResolved: boolean }) {
  const { labels, startsAt } = alert;
  const endMs = useAlertEnd(alert, isResolved);
  const rule = useAlertingRule(alert);
  if (rule === null) return null;
  return <LazyConditionGraph expr={rule?.query ?? ''} alert={labels} firing={[{ startMs: startsAt, endMs }]} />;
}

const MAX_PERIODS = 5;

/** Lists the alert's earlier firing periods and their silences. Renders nothing if there are none. */
function PreviouslyFiring({ alert, isResolved }: { alert: Alert; isResolved: boolean }) {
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
  if (startMs === null) return <>until {endMs !== null && <ClockTime ms={endMs} />}</>;
  return (
    <>
      <ClockTime ms={startMs} />
      {endMs === null ? ', end unknown' : ` for ${formatShortDuration(endMs - startMs)}`}
    </>
  );
}
