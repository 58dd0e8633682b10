import type { Explanation, RouteNearMiss } from '@tocsin/api/explanation';
import type { Labels } from '@tocsin/api/labels';
import type { Receiver } from '@tocsin/api/receivers';
import type { Route } from '@tocsin/api/routes';
import { unique } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { ascending, descending } from '@tocsin/common/order';
import { readAlertName } from '@tocsin/labels/label-set';
import { type ReactNode, useMemo } from 'react';
import { formatAddress, formatAlertAddress, timeParam } from '../../browser/address';
import { useAddress } from '../../browser/use-address';
import { Cell, Item, LimitedList, Row } from '../../components/card';
import { LinkButton } from '../../components/link-button';
import { Fact } from '../../components/page-layout';
import { ButtonRow, Facts, Folded, Panel, PanelSection } from '../../components/screen';
import { Mark, Note, StatusText } from '../../components/tones';
import { DeliveryExplanations, useExplanation } from '../../features/explain/explain-alert';
import { formatFilterAddress } from '../../features/filter/filter-params';
import { useOwnAlerts } from '../../features/filter/own-filter';
import { getLabel } from '../../live/alert-properties';
import { useShownState } from '../../live/use-live';
import { formatReceiverAddress, ReceiverIcon } from '../../features/receivers/receiver-parts';
import { describeFirstPaged, describeKinds, isPaging } from '../../features/receivers/receiver-status';
import { listRouteNodes, type RouteNode } from '../../features/routing/route-nodes';
import { ActualLabel } from '../../features/routing/route-picture';
import { useReceiversByName } from '../../features/routing/routes';

const MAX_NEAR_MISSES = 3;
const MAX_OFFERED_ALERTS = 8;

/** Returns a function that formats the URL hash that tests a set of labels, keeping the evaluation time. */
function useTestAddress(): (labels: Labels) => string {
  const { params } = useAddress();
  return (labels) => formatFilterAddress('routing', labels, params);
}

/** Renders the panel for when no labels are tested, which offers the newest firing alert of each name. */
export function AlertsToTest() {
  const shown = useShownState();
  const { groups } = shown;
  const { alerts } = useOwnAlerts(shown);
  const formatTestAddress = useTestAddress();
  const offered = useMemo(() => {
    const oldestFirst = alerts.toSorted(ascending('startsAt'));
    const newestByName = new Map(oldestFirst.map((alert) => [readAlertName(alert.labels), alert]));
    return [...newestByName.values()].sort(descending('startsAt'));
  }, [alerts]);
  return (
    <Panel title="Where would an alert go?">
      <p className="dimmed">Enter its labels to see its receivers, and the routes that it nearly matches.</p>
      {offered.length > 0 && (
        <PanelSection title="Test a firing alert">
          <LimitedList entries={offered} limit={MAX_OFFERED_ALERTS}>
            {({ fingerprint, labels, groups: ids }) => (
              <Row key={fingerprint}>
                <Item
                  title={readAlertName(labels) || fingerprint}
                  note={getLabel(labels, 'severity')}
                  detail={`Goes to ${unique(ids.map((id) => groups.get(id)?.receiver)).join(', ')}`}
                  href={formatTestAddress(labels)}
                />
              </Row>
            )}
          </LimitedList>
        </PanelSection>
      )}
    </Panel>
  );
}

/** Sums up the tested path: the routes that deliver, the near misses, and whether a near miss costs a page. */
function useOutcome(root: RouteNode) {
  const receiversByName = useReceiversByName();
  const nodes = useMemo(() => listRouteNodes(root), [root]);
  const delivering = nodes.filter(({ result }) => result?.notifies);
  const nearMisses = nodes.flatMap(({ route, result }) => (result?.nearMiss ? [{ route, ...result.nearMiss }] : []));
  const isPagingRoute = ({ route }: { route: Route }): boolean => {
    const receiver = receiversByName.get(route.receiver);
    return receiver !== undefined && isPaging(receiver);
  };
  const names = unique(delivering.map(({ route }) => route.receiver));
  const missed = nodes.filter(({ result }) => result?.nearMiss).flatMap(listRouteNodes);
  const isPageMissed = missed.some(isPagingRoute) && !delivering.some(isPagingRoute);
  return { receiversByName, delivering, nearMisses, names, isPageMissed };
}

/** Renders the result in a sentence or two, for a window in which the panel is out of sight. */
export function ShortAnswer({ root }: { root: RouteNode }) {
  const { names, nearMisses, isPageMissed } = useOutcome(root);
  const [nearMiss] = nearMisses;
  return (
    <Note tone={nearMiss === undefined ? 'accent' : 'warning'}>
      Goes to <b>{names.join(' and ')}</b>. {isPageMissed && <b>No one is paged. </b>}
      {nearMiss && `The route with ${nearMiss.matcher} is a near miss.`}
    </Note>
  );
}

/** Renders the panel that says who would be notified of the tested labels, who nearly would, and when. */
export function RoutingAnswer({ explanation, root }: { explanation: Explanation; root: RouteNode }) {
  const { receiversByName, delivering, nearMisses, names, isPageMissed } = useOutcome(root);
  const title = `${formatCount(names.length, 'receiver')}${isPageMissed ? ', no one is paged' : ''}`;
  return (
    <Panel title={title} label="Test result">
      <LimitedList entries={delivering} limit={10}>
        {({ route }) => <ReceiverRow key={route.id} route={route} receiver={receiversByName.get(route.receiver)} />}
      </LimitedList>
      {nearMisses.length > 0 && (
        <PanelSection title={nearMisses.length === 1 ? 'Near miss' : 'Near misses'}>
          {nearMisses.slice(0, MAX_NEAR_MISSES).map(({ route, ...nearMiss }) => (
            <NearMiss key={route.id} nearMiss={nearMiss} explanation={explanation} />
          ))}
        </PanelSection>
      )}
      <PanelSection title="Would anything hold it back?">
        <Suppression explanation={explanation} />
      </PanelSection>
      <PanelSection title="Notifications">
        <DeliveryExplanations explanation={explanation} headingLevel={3} />
      </PanelSection>
      {delivering.slice(0, 10).map(({ route }) => (
        <Folded key={route.id} title="Settings" summary={`of the route to ${route.receiver}`}>
          <Facts>
            <Fact name="Group by">{route.groupBy.join(', ') || 'No labels'}</Fact>
            <Fact name="Group wait">{route.groupWait}</Fact>
            <Fact name="Group interval">{route.groupInterval}</Fact>
            <Fact name="Repeat interval">{route.repeatInterval}</Fact>
          </Facts>
        </Folded>
      ))}
    </Panel>
  );
}

function ReceiverRow({ route, receiver }: { route: Route; receiver: Receiver | undefined }) {
  const paged = receiver && describeFirstPaged(receiver);
  const destinations = receiver?.integrations.flatMap(({ destination }) => destination ?? []) ?? [];
  const parts = [paged && `Pages ${paged}`, receiver && describeKinds(receiver), ...destinations].filter(Boolean);
  const notifiesNoOne = receiver !== undefined && parts.length === 0;
  return (
    <Row>
      <Item
        lead={
          <Mark tone={notifiesNoOne ? 'plain' : 'accent'}>
            <ReceiverIcon receiver={receiver} />
          </Mark>
        }
        title={route.receiver}
        detail={notifiesNoOne ? 'Notifies no one' : parts.join(', ')}
        href={formatReceiverAddress(route.receiver)}
      />
      {!notifiesNoOne && <Cell detail={`then every ${route.repeatInterval}`}>after {route.groupWait}</Cell>}
    </Row>
  );
}

/** Says what a route needs and, if one label is enough to match it, who else would then be notified. */
function NearMiss({ nearMiss, explanation }: { nearMiss: RouteNearMiss; explanation: Explanation }) {
  const formatTestAddress = useTestAddress();
  const receiversByName = useReceiversByName();
  const { matcher, actual, expected, reason } = nearMiss;
  const { [actual.name]: _, ...others } = explanation.labels;
  const corrected = expected === null ? {} : { ...others, [expected.name]: expected.value };
  // Ask the notifier, because a child of the missed route may deliver instead of the route itself.
  const { data } = useExplanation(corrected, { atMs: timeParam(useAddress().params, 'at') });
  const notified = new Set(explanation.groups.map(({ receiver }) => receiver));
  const name = data?.groups.find(({ receiver }) => !notified.has(receiver))?.receiver;
  const receiver = receiversByName.get(name ?? '');
  const paged = receiver ? describeFirstPaged(receiver) : '';
  const consequence = <b>{`${name} would ${paged === '' ? 'be notified' : `page ${paged}`}`}</b>;
  return (
    <Note tone="warning">
      {name === undefined ? 'A' : <>{consequence}, but its</>} route needs <code>{matcher}</code>. You have{' '}
      <ActualLabel nearMiss={nearMiss} />: {reason}.
      {expected !== null && (
        <ButtonRow>
          <LinkButton size="xs" href={formatTestAddress(corrected)}>
            Test with "{expected.name === actual.name ? expected.value : expected.name}"
          </LinkButton>
        </ButtonRow>
      )}
    </Note>
  );
}

function Suppression({ explanation: { silencedBy, inhibitedBy, groups } }: { explanation: Explanation }) {
  const [silence] = silencedBy;
  const muted = groups.flatMap(({ receiver, mutedByTime }) => {
    if (mutedByTime === null) return [];
    const how = mutedByTime.kind === 'mute_time_interval' ? 'during' : 'outside';
    return [`${receiver} is muted ${how} ${mutedByTime.intervals.join(', ')}`];
  });
  const renderState = (cause: ReactNode, otherwise: string) => (
    <StatusText tone={cause ? 'silenced' : 'good'}>{cause || otherwise}</StatusText>
  );
  const silenced = silence && (
    <a href={formatAddress(['silences', silence.id])}>Silenced by {silence.createdBy || '(no author)'}</a>
  );
  const inhibited = inhibitedBy && (
    <a href={formatAlertAddress(inhibitedBy.fingerprint)}>
      Inhibited by {readAlertName(inhibitedBy.labels) || 'another alert'}
    </a>
  );
  return (
    <Facts>
      <Fact name="Silences">{renderState(silenced, 'No silence matches')}</Fact>
      <Fact name="Inhibition">{renderState(inhibited, 'No alert inhibits it')}</Fact>
      <Fact name="Time intervals">{renderState(muted.join('; '), 'None mutes it')}</Fact>
    </Facts>
  );
}
