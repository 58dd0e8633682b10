import { Button, Modal } from '@mantine/core';
import { useCallbackRef } from '@mantine/hooks';
import { isHeartbeatName } from '@tocsin/api/health';
import type { Alert } from '@tocsin/api/live-events';
import { unique } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { readAlertName } from '@tocsin/labels/label-set';
import { lazy, useLayoutEffect, useMemo, useRef, useState } from 'react';
import { useAccess } from '../../access/use-access';
import { openAcknowledgeDialog } from '../../features/acknowledgements/acknowledging';
import { formatAddress, param, withParams } from '../../browser/address';
import { closeOverlay, openOverlay, replaceParams, useAddress } from '../../browser/use-address';
import { useKeys } from '../../browser/use-keys';
import { useIsSmall } from '../../browser/use-width';
import { PageTitle } from '../../components/page-layout';
import { EmptyState, LoadError, Loading } from '../../components/states';
import { formatLargeCount } from '../../components/texts';
import { FilterBar } from '../../features/filter/filter-bar';
import { hasFilter, withFilterParams } from '../../features/filter/filter-params';
import { editAlertsFilter, isFromLink, useOwnFilter } from '../../features/filter/own-filter';
import { formatTerm, isOnReceiver, listHistoryMatchers, type FilterTerm } from '../../features/filter/term';
import { useFilter } from '../../features/filter/use-filter';
import { HistoryList } from '../../features/history/history-list';
import { commonLabels } from '../../live/alert-properties';
import { live, setPaused, useIsPaused, useLive, useShownState } from '../../live/use-live';
import { SilenceDialog } from '../../features/silences/silence-dialog';
import {
  proposeSilenceForAlert,
  proposeSilenceForFilter,
  proposeSilenceForGroup,
  type SilenceProposal,
} from '../../features/silences/silence-proposal';
import { AlertColumns, AlertList, focusAlert, getFocusedRow, type AlertListSharedProps } from './alert-list';
import { AlertPanel, scrollToNotifications } from './alert-panel';
import classes from './alerts-page.module.css';
import { parseView } from './alerts-view';
import { type Expansion, listRows, type Section, sortAlerts, withNewSections, withToggled } from './sections';
import { Arrangement, Counts, CriticalCount, FacetValues, SavedViews } from './toolbar';
import { useFilteredAlerts } from './use-filtered-alerts';

const QuietScreen = lazy(() => import('./quiet-screen'));

/** Renders `#/alerts`: all firing alerts, and a panel with the details of one. */
export default function AlertsPage() {
  const { connection, isLoaded } = useLive();
  const isRestoring = useRestoredFilter();
  if (isRestoring) return null;
  if (isLoaded) return <Alerts />;
  if (connection.phase === 'disconnected') {
    const error = new Error(connection.reason);
    return <LoadError title="Could not load alerts" error={error} retry={() => live.reconnect()} />;
  }
  const progress = connection.phase === 'loading' && connection.total !== null;
  return (
    <Loading>
      {progress ? `Loading alerts … ${connection.received} of ${connection.total}` : 'Loading alerts …'}
    </Loading>
  );
}

/** Puts the user's own filter into a URL that has none. Returns true until it is there. */
function useRestoredFilter(): boolean {
  const { params } = useAddress();
  const { terms } = useOwnFilter();
  const isMissing = !hasFilter(useFilter()) && terms.length > 0;
  useLayoutEffect(() => {
    if (isMissing) replaceParams(withFilterParams(params, terms));
  }, [isMissing, params, terms]);
  return isMissing;
}

function Alerts() {
  const { params } = useAddress();
  const view = useMemo(() => parseView(params), [params]);
  const { alerts: all, alertById } = useShownState();
  const isPaused = useIsPaused();
  const input = useRef<HTMLInputElement>(null);
  const isSmall = useIsSmall();
  const [areFiltersOpen, setFiltersOpen] = useState(false);
  const [silencing, setSilencing] = useState<SilenceProposal | null>(null);
  const { terms, grouping, sorting, columnLabel, openAlert } = view;
  const found = useFilteredAlerts(view);
  const { alerts, sections, facets, filter } = found;
  const [lastExpansion, setExpansion] = useState<Expansion>({ filter, isExpanded: new Map() });
  const expansion = withNewSections(lastExpansion, filter, sections);
  if (expansion !== lastExpansion) setExpansion(expansion);
  const headers = grouping.kind === 'none' ? null : expansion;
  const rows = useMemo(() => listRows(sections, sorting, headers), [sections, sorting, headers]);

  const { setTerms } = useFilter();
  const isLinked = isFromLink(view, useOwnFilter());
  const setOpenAlert = (fingerprint: string, why = ''): void => {
    const next = withParams(params, { alert: fingerprint, why });
    // Add a history entry so that Back closes the panel, which fills the screen on phones.
    if (openAlert === '') openOverlay(['alerts'], next);
    else replaceParams(next);
  };
  /** Closes the panel and returns the focus to the alert's row. */
  const closePanel = (): void => {
    if (openAlert === '') return;
    closeOverlay(['alerts'], withParams(params, { alert: '', why: '' }));
    requestAnimationFrame(() => focusAlert(openAlert));
  };
  const filterBy = (term: FilterTerm): void => {
    const isNew = terms.every((other) => formatTerm(other) !== formatTerm(term));
    // On phones, close the panel too. Otherwise it would hide the filtered list, and the tap would seem to do nothing.
    const rest = isSmall ? withParams(params, { alert: '', why: '' }) : params;
    editAlertsFilter(rest, isNew ? [...terms, term] : terms);
  };
  const { mayActOn } = useAccess();
  const silenceAlert = (alert: Alert): void => {
    if (mayActOn([alert])) setSilencing(proposeSilenceForAlert(alert.labels));
  };
  const silenceGroup = ({ labels, alerts: members }: Section): void => {
    const common = commonLabels(members.map((alert) => alert.labels));
    if (mayActOn(members)) setSilencing(proposeSilenceForGroup(labels, common, terms));
  };
  /** Acts on the group or alert of the focused row, otherwise on the open alert. */
  const onFocused = (describeGroup: (section: Section) => void, describeAlert: (alert: Alert) => void) => (): void => {
    const row = getFocusedRow();
    const section = row?.alert === null ? sections.find(({ key }) => key === row.section) : undefined;
    const alert = alertById.get(row?.alert ?? openAlert);
    if (section !== undefined) describeGroup(section);
    else if (alert !== undefined) describeAlert(alert);
  };
  const explain = ({ fingerprint }: Alert): void =>
    fingerprint === openAlert ? scrollToNotifications() : setOpenAlert(fingerprint, '1');

  useKeys({
    '/': () => (isSmall ? setFiltersOpen(true) : input.current?.focus()),
    p: () => setPaused(!isPaused),
    a: onFocused(
      (section) => section.groups.length > 0 && openAcknowledgeDialog(section),
      (alert) => openAcknowledgeDialog({ groups: alert.groups, alerts: [alert] }),
    ),
    s: onFocused(silenceGroup, silenceAlert),
    // For a group, explain its first alert in the current sort order.
    w: onFocused((section) => explain(sortAlerts(section, sorting)[0]!), explain),
    Escape: closePanel,
  });

  const list: AlertListSharedProps = {
    texts: found.texts,
    openAlert,
    onSilence: useCallbackRef(({ section, alert }) => (alert ? silenceAlert(alert) : silenceGroup(section))),
    onPress: useCallbackRef(({ section, alert }) => {
      if (alert === null) setExpansion((before) => withToggled(before, section.key));
      else if (alert.fingerprint === openAlert) closePanel();
      else setOpenAlert(alert.fingerprint);
    }),
  };
  const isBrowsing = isLinked || view.errors.length > 0 || openAlert !== '' || silencing !== null;
  // The quiet screen says that nothing is firing, so it must consider the alerts that the filter hides.
  if (!isBrowsing && all.every(isHeartbeat)) return <QuietScreen heartbeats={all} />;

  const filtered = proposeSilenceForFilter(terms);
  const acknowledgeAll = (): void => {
    setFiltersOpen(false);
    // Always confirm in the dialog, which shows how many groups are affected.
    openAcknowledgeDialog({ groups: unique(alerts.flatMap(({ groups }) => groups)), alerts });
  };
  const silenceAll = (): void => {
    setFiltersOpen(false);
    setSilencing(filtered);
  };
  const controls = (
    <div className={classes.controls}>
      <FilterBar inputRef={input} label="Filter alerts" />
      {terms.length > 0 && mayActOn(alerts) && (
        <Button aria-label="Acknowledge the alerts that match the filter" onClick={acknowledgeAll}>
          Acknowledge
        </Button>
      )}
      {filtered !== null && mayActOn(alerts) && (
        <Button aria-label="Silence the alerts that match the filter" onClick={silenceAll}>
          Silence
        </Button>
      )}
      <Arrangement params={params} view={view} found={found} />
      <SavedViews params={params} />
    </div>
  );
  const facetList = facets.map((facet) => <FacetValues key={facet.name} facet={facet} />);

  return (
    <div className={classes.page} data-has-panel={openAlert !== '' || undefined}>
      {!isSmall && (
        <aside className={classes.facets} aria-label="Filters">
          {facetList}
        </aside>
      )}
      <div className={classes.main} inert={isSmall && openAlert !== ''}>
        {isSmall ? (
          <header className={classes.head}>
            <h1>Alerts</h1>
            <CriticalCount found={found} />
            <Button variant={terms.length > 0 ? 'filled' : 'default'} h={44} onClick={() => setFiltersOpen(true)}>
              Filters{terms.length > 0 && ` (${terms.length})`}
            </Button>
            {view.errors.length > 0 && <p className="error">{view.errors.join(' ')}</p>}
          </header>
        ) : (
          <>
            <PageTitle>Alerts</PageTitle>
            {controls}
          </>
        )}
        <div className={classes.counts}>
          {!isSmall && <CriticalCount found={found} />}
          <Counts params={params} view={view} found={found} />
        </div>
        {alerts.length === 0 ? (
          <NoAlerts isLinked={isLinked} hidden={found.total} />
        ) : columnLabel !== '' ? (
          <AlertColumns label={columnLabel} alerts={alerts} groups={found.groups} sorting={sorting} {...list} />
        ) : (
          <AlertList label="Alerts" rows={rows} {...list} />
        )}
      </div>
      <Modal
        opened={isSmall && areFiltersOpen}
        title="Filters"
        size="100%"
        classNames={{ inner: classes.sheet ?? '' }}
        onClose={() => setFiltersOpen(false)}
      >
        {controls}
        {facetList}
        <footer>
          <Button onClick={() => setTerms([])}>Clear</Button>
          <Button variant="filled" onClick={() => setFiltersOpen(false)}>
            Show {formatCount(alerts.length, 'alert')}
          </Button>
        </footer>
      </Modal>
      {openAlert !== '' && (
        <AlertPanel
          key={openAlert}
          fingerprint={openAlert}
          alert={alertById.get(openAlert)}
          onClose={closePanel}
          onSilence={setSilencing}
          onFilter={filterBy}
          showNotifications={param(params, 'why') !== ''}
        />
      )}
      {silencing !== null && (
        <SilenceDialog
          request={silencing}
          // Close only this dialog. The user may have opened another silence dialog while this one's request ran.
          onClose={() => setSilencing((current) => (current === silencing ? null : current))}
        />
      )}
    </div>
  );
}

function isHeartbeat({ labels }: Alert): boolean {
  return isHeartbeatName(readAlertName(labels));
}

/**
 * Renders the empty state of the alert list. `hidden` counts the active alerts. For a link, it also lists past alerts,
 * because users often open a notification after its alerts have resolved. A user's own filter stays open all day, and
 * must not keep searching the history.
 */
function NoAlerts({ isLinked, hidden }: { isLinked: boolean; hidden: number }) {
  const { terms, setTerms } = useFilter();
  const own = useOwnFilter();
  // Without a filter, the list is empty only beside an open panel or dialog. `QuietScreen` follows when that closes.
  if (terms.length === 0) return <EmptyState title="No alerts to show" />;
  return (
    <div className={classes.noAlerts}>
      <EmptyState title="No alerts match the filter">
        <p>
          {hidden > 0 && `It hides ${formatLargeCount(hidden, 'active alert')}. `}
          {!isLinked && (
            <a className="link" href={formatAddress(['history'], withFilterParams([], terms))}>
              Show past alerts
            </a>
          )}
        </p>
        <Button size="xs" mt="sm" onClick={() => setTerms([])}>
          {isLinked && own.terms.length > 0 ? 'Back to your filter' : 'Clear filter'}
        </Button>
      </EmptyState>
      {isLinked && <PastAlerts terms={terms} />}
    </div>
  );
}

/** Lists past alerts that match the filter's labels and, with `@receiver`, that were sent to that receiver. */
function PastAlerts({ terms }: { terms: readonly FilterTerm[] }) {
  const matchers = listHistoryMatchers(terms);
  if (matchers.length === 0) return null;
  return (
    <section>
      <h2>Past alerts</h2>
      <HistoryList query={{ kind: terms.some(isOnReceiver) ? '' : 'received' }} matchers={matchers} isOverOnly />
    </section>
  );
}
