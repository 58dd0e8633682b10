import { Button } from '@mantine/core';
import type { Alert } from '@tocsin/api/live-events';
import { useMemo, useRef, useState } from 'react';
import { openAcknowledgeDialog } from '../../acknowledging/acknowledging';
import { param, type Params, withParams } from '../../browser/address';
import { closeOver, navigate, openOver, useAddress } from '../../browser/use-address';
import { useKeys } from '../../browser/use-keys';
import { AcknowledgeIcon, SuppressedIcon } from '../../components/icons';
import { PageTitle } from '../../components/page-layout';
import { EmptyState, LoadError, Loading } from '../../components/states';
import { FilterBar } from '../../filter/filter-bar';
import { withTerms } from '../../filter/filter-params';
import { equalTerm, isOnLabel, isOnReceiver, type Term, termText } from '../../filter/term';
import { HistoryList, useNotifiedAlerts } from '../../history/history-list';
import { live, setPaused, useIsPaused, useLive, useShown } from '../../live/use-live';
import { SilenceDialog } from '../../silencing/silence-dialog';
import { proposalForAlert, proposalForFilter, type SilenceProposal } from '../../silencing/silence-proposal';
import { AlertColumns, AlertList, focusAlert, focusedRow } from './alert-list';
import { AlertPanel, scrollToNotifications } from './alert-panel';
import { groupsOfSection, proposalForSection } from './alert-rows';
import classes from './alerts-page.module.css';
import { type AlertsView, parseView } from './alerts-view';
import { type Expansion, listRows, type Section, sortAlerts, withNewSections, withToggled } from './sections';
import { Facets, Toolbar } from './toolbar';
import { useFilteredAlerts } from './use-filtered-alerts';

/** `#/alerts`: all firing alerts, and a panel with one of them. */
export default function AlertsPage() {
  const { params } = useAddress();
  const view = useMemo(() => parseView(params), [params]);
  const { connection, isLoaded } = useLive();
  if (isLoaded) return <Alerts params={params} view={view} />;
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

function Alerts({ params, view }: { params: Params; view: AlertsView }) {
  const { alertById } = useShown();
  const isPaused = useIsPaused();
  const input = useRef<HTMLInputElement>(null);
  const [areFacetsOpen, setFacetsOpen] = useState(false);
  const [silencing, setSilencing] = useState<SilenceProposal | null>(null);
  const { terms, grouping, sorting, columnLabel, openAlert } = view;
  const found = useFilteredAlerts(view);
  const { alerts, sections, facets } = found;
  const filter = JSON.stringify([grouping, found.terms.map(termText)]);
  const [lastExpansion, setExpansion] = useState<Expansion>({ filter, isExpanded: new Map() });
  const expansion = withNewSections(lastExpansion, filter, sections);
  if (expansion !== lastExpansion) setExpansion(expansion);
  const rows = useMemo(
    () => listRows(sections, sorting, grouping.kind === 'none', expansion),
    [sections, sorting, grouping, expansion],
  );

  const setParams = (next: Params): void => navigate(['alerts'], next, { replace: true });
  const setTerms = (next: readonly Term[]): void => setParams(withTerms(params, next));
  const setOpenAlert = (fingerprint: string, why = ''): void => {
    const next = withParams(params, { alert: fingerprint, why });
    // So that "back" closes the panel, which covers the page on phones.
    if (openAlert === '') openOver(['alerts'], next);
    else setParams(next);
  };
  /** The focus returns to the row that the panel was opened from. */
  const closePanel = (): void => {
    if (openAlert === '') return;
    closeOver(['alerts'], withParams(params, { alert: '', why: '' }));
    requestAnimationFrame(() => focusAlert(openAlert));
  };
  const filterBy = (term: Term): void => {
    const isNew = terms.every((other) => termText(other) !== termText(term));
    // On phones the panel covers the list, so nothing would seem to happen.
    const rest = matchMedia('(max-width: 55em)').matches ? withParams(params, { alert: '', why: '' }) : params;
    setParams(withTerms(rest, isNew ? [...terms, term] : terms));
  };
  /** The alert or group of the focused row, otherwise the open alert. */
  const focused = (): { readonly section?: Section | undefined; readonly alert?: Alert | undefined } => {
    const row = focusedRow();
    if (row?.alert === null) return { section: sections.find(({ key }) => key === row.section) };
    return { alert: alertById.get(row?.alert ?? openAlert) };
  };
  const silenceFocused = (): void => {
    const { section, alert } = focused();
    if (section !== undefined) setSilencing(proposalForSection(section, terms));
    else if (alert !== undefined) setSilencing(proposalForAlert(alert.labels));
  };
  const acknowledgeFocused = (): void => {
    const { section, alert } = focused();
    const groups = section === undefined ? (alert?.groups ?? []) : groupsOfSection(section);
    const shown = section?.alerts ?? (alert === undefined ? [] : [alert]);
    if (groups.length > 0) openAcknowledgeDialog({ groups, alerts: shown });
  };
  const filtered = proposalForFilter(terms);

  useKeys({
    '/': () => input.current?.focus(),
    p: () => setPaused(!isPaused),
    a: acknowledgeFocused,
    s: silenceFocused,
    w: () => {
      const { section, alert: one } = focused();
      // A group is answered for by its most urgent alert.
      const alert = section === undefined ? one?.fingerprint : sortAlerts(section, sorting)[0]?.fingerprint;
      if (alert === undefined) return;
      if (alert === openAlert) scrollToNotifications();
      else setOpenAlert(alert, '1');
    },
    Escape: closePanel,
  });

  return (
    <div className={classes.page} data-has-panel={openAlert !== '' || undefined}>
      <PageTitle>Alerts</PageTitle>
      <aside className={classes.facets} data-open={areFacetsOpen || undefined} aria-label="Filters">
        <Facets facets={facets} terms={terms} onChange={setTerms} />
      </aside>
      <div className={classes.main}>
        <div className={classes.filter}>
          <FilterBar terms={terms} onChange={setTerms} inputRef={input} label="Filter alerts" errors={view.errors} />
          {terms.length > 0 && alerts.length > 0 && (
            <Button
              className={classes.action ?? ''}
              variant="default"
              size="sm"
              aria-label="Acknowledge the alerts that match the filter"
              // The dialog says how many groups that are.
              onClick={() => openAcknowledgeDialog({ groups: groupsOfAlerts(alerts), alerts })}
            >
              <AcknowledgeIcon />
              <span className={classes.actionWord}>&nbsp;Acknowledge</span>
            </Button>
          )}
          {filtered !== null && alerts.length > 0 && (
            <Button
              className={classes.action ?? ''}
              variant="default"
              size="sm"
              aria-label="Silence the alerts that match the filter"
              onClick={() => setSilencing(filtered)}
            >
              <SuppressedIcon />
              <span className={classes.actionWord}>&nbsp;Silence</span>
            </Button>
          )}
          <Button
            className={classes.facetsButton ?? ''}
            variant="default"
            size="sm"
            aria-expanded={areFacetsOpen}
            onClick={() => setFacetsOpen(!areFacetsOpen)}
          >
            Filters
          </Button>
        </div>
        <Toolbar params={params} view={view} found={found} onChange={setParams} />
        {alerts.length === 0 ? (
          <NoAlerts terms={terms} onClearFilter={() => setTerms([])} />
        ) : columnLabel !== '' ? (
          <AlertColumns
            label={columnLabel}
            alerts={alerts}
            groups={found.groups}
            sorting={sorting}
            onOpen={({ fingerprint }) => setOpenAlert(fingerprint)}
            openAlert={openAlert}
          />
        ) : (
          <AlertList
            label="Alerts"
            rows={rows}
            openAlert={openAlert}
            onSilence={(section) => setSilencing(proposalForSection(section, terms))}
            onOpen={({ fingerprint }) => (fingerprint === openAlert ? closePanel() : setOpenAlert(fingerprint))}
            onToggle={({ key }) => setExpansion((before) => withToggled(before, key))}
          />
        )}
      </div>
      {openAlert !== '' && (
        <AlertPanel
          key={openAlert}
          fingerprint={openAlert}
          alert={alertById.get(openAlert)}
          onClose={closePanel}
          onSilence={setSilencing}
          onPressLabel={(name, value, isAlt) => filterBy(equalTerm(name, value, isAlt ? '!=' : '='))}
          showNotifications={param(params, 'why') !== ''}
        />
      )}
      {silencing !== null && (
        <SilenceDialog
          request={silencing}
          // When its request is answered, another dialog may be open.
          onClose={() => setSilencing((current) => (current === silencing ? null : current))}
        />
      )}
    </div>
  );
}

function groupsOfAlerts(alerts: readonly Alert[]): readonly string[] {
  return [...new Set(alerts.flatMap(({ groups }) => groups))];
}

/** Also shows past alerts that match, because links in notifications lead here when all alerts have resolved. */
function NoAlerts({ terms, onClearFilter }: { terms: readonly Term[]; onClearFilter: () => void }) {
  const isEvaluated = useLive().evaluator.unavailableSince === undefined;
  if (terms.length === 0) {
    return isEvaluated ? (
      <EmptyState title="No alerts firing">New alerts appear automatically.</EmptyState>
    ) : (
      <EmptyState title="Alerts are unknown">Rules are not evaluated while the evaluator is unavailable.</EmptyState>
    );
  }
  return (
    <div className={classes.noAlerts}>
      <EmptyState title="No alerts match the filter">
        <Button variant="default" size="xs" onClick={onClearFilter}>
          Clear filter
        </Button>
      </EmptyState>
      <PastAlerts terms={terms} />
    </div>
  );
}

/** Those with the labels in the filter. With `@receiver`, those that the receiver was notified of. */
function PastAlerts({ terms }: { terms: readonly Term[] }) {
  const matchers = terms.filter(isOnLabel).map(({ matcher }) => matcher);
  const receivers = terms.flatMap((term) => (isOnReceiver(term) ? [term.matcher] : []));
  const { notified, error, refetch } = useNotifiedAlerts(receivers, matchers);
  if (matchers.length + receivers.length === 0) return null;
  return (
    <section>
      <h2>Past alerts</h2>
      {receivers.length > 0 && notified === undefined ? (
        error ? (
          <LoadError error={error} retry={refetch} />
        ) : (
          <Loading />
        )
      ) : (
        <HistoryList query={{ kind: 'received' }} matchers={matchers} only={notified} />
      )}
    </section>
  );
}
