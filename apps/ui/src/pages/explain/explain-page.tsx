import type { Explanation } from '@tocsin/api/explanation';
import { unique } from '@tocsin/common/collections';
import { descending } from '@tocsin/common/order';
import { hasEntries } from '@tocsin/common/records';
import { readAlertName, type Labels } from '@tocsin/labels/label-set';
import { useMemo } from 'react';
import { Card, Cell, Item, LimitedList, Row } from '../../components/card';
import { LabelList } from '../../features/filter/label-list';
import { RowTexts, withName } from '../../components/row-text';
import { Panel, Screen } from '../../components/screen';
import { NotLoaded } from '../../components/states';
import { DeliveryExplanations, useExplanation } from '../../features/explain/explain-alert';
import { FilterBar } from '../../features/filter/filter-bar';
import { formatFilterAddress } from '../../features/filter/filter-params';
import {
  createAlertFilter,
  createEqualityTerm,
  hasAge,
  isSearch,
  toExplainLabels,
  type FilterTerm,
} from '../../features/filter/term';
import { useFilter } from '../../features/filter/use-filter';
import { getDisplaySeverity } from '../../live/alert-properties';
import { useShownState } from '../../live/use-live';
import { buildRouteNodes } from '../../features/routing/route-nodes';
import { RoutePicture } from '../../features/routing/route-picture';
import { useRoutes } from '../../features/routing/routes';
import { useNow } from '../../time/times';
import classes from './explain-page.module.css';

/** The number of alerts that a list shows at first, and at most. */
const MAX_CHOICES = 20;
const MAX_LISTED = 100;

/** Renders `#/explain?filter={…}`, which explains why an alert did or didn't notify anyone. Notifications link here. */
export default function ExplainPage() {
  const { terms } = useFilter();
  const labels = useMemo(() => toExplainLabels(terms), [terms]);
  const query = useExplanation(labels, { isExact: false });
  const { data } = query;
  const hasLabels = hasEntries(labels);
  return (
    <Screen
      title="Why was I (not) notified?"
      state="Choose an alert or enter its labels. It doesn't have to be firing."
      panel={hasLabels && data?.matching.length === 0 && <RoutePanel explanation={data} />}
    >
      <Card isPadded>
        <FilterBar label="Labels of the alert" placeholder={'alertname="DiskFull", node="db-3"'} />
      </Card>
      {terms.length === 0 &&
        OFFERS.map(([title, name, value]) => (
          <FoundAlerts key={title} title={title} terms={[createEqualityTerm(name, value)]} limit={5} />
        ))}
      {hasLabels && data === undefined && <NotLoaded query={query} />}
      {hasLabels && data !== undefined && <Explained explanation={data} />}
      {isSearch(terms) && (data ? !data.alert && !data.matching.length : !hasLabels) && (
        <FoundAlerts title="Firing alerts found by this search" terms={terms} />
      )}
    </Screen>
  );
}

/** Renders the explanation or, if several alerts have the labels, a list to choose from. */
function Explained({ explanation }: { explanation: Explanation }) {
  const { labels, matching } = explanation;
  if (matching.length > 0) return <Choices title="Several alerts have these labels. Choose one:" alerts={matching} />;
  return (
    <Card title={readAlertName(labels) || 'Alert without a name'} isPadded>
      <div className={classes.labels}>
        <LabelList labels={labels} without={['alertname']} />
      </div>
      <DeliveryExplanations explanation={explanation} headingLevel={3} />
    </Card>
  );
}

/** Renders the alert's path through the routing tree. */
function RoutePanel({ explanation: { route: result, labels } }: { explanation: Explanation }) {
  const query = useRoutes();
  const route = query.data?.route;
  const root = useMemo(
    () => route && buildRouteNodes(route, { result, alertsByRouteId: new Map(), text: '' }),
    [route, result],
  );
  const link = (
    <a className="link" href={formatFilterAddress('routing', labels)}>
      Open in Routing
    </a>
  );
  return (
    <Panel title="Routing" action={link}>
      <div className={classes.picture}>
        {root === undefined ? <NotLoaded query={query} /> : <RoutePicture root={root} isFolded isFocused />}
      </div>
    </Panel>
  );
}

const OFFERS = [
  ['Notification failed', '@notification', 'failed'],
  ['Firing', '@state', 'active'],
  ['Silenced, inhibited or muted', '@state', 'suppressed'],
] as const;

/** Lists the newest firing alerts that match the terms. */
function FoundAlerts({ title, terms, limit }: { title: string; terms: readonly FilterTerm[]; limit?: number }) {
  const { alerts, groups } = useShownState();
  const nowMs = useNow(hasAge(terms) ? 10_000 : 86_400_000);
  const found = alerts.filter(createAlertFilter(terms, groups, nowMs)).sort(descending('startsAt'));
  // List one alert of each name first, so that five suggestions aren't five pods with the same problem.
  const names = new Set<string | undefined>();
  const firsts = found.filter(({ labels: { alertname } }) => !names.has(alertname) && names.add(alertname));
  return found.length > 0 && <Choices title={title} alerts={unique([...firsts, ...found])} limit={limit} />;
}

interface ChoicesProps {
  readonly title: string;
  readonly alerts: readonly { readonly labels: Labels; readonly state?: string }[];
  readonly limit?: number | undefined;
}

/** Renders a link for each alert, showing only the labels that differ between them. */
function Choices({ title, alerts, limit = MAX_CHOICES }: ChoicesProps) {
  const listed = alerts.slice(0, MAX_LISTED);
  const texts = new RowTexts(listed);
  const hidden = alerts.length - listed.length;
  return (
    <Card title={title} footer={hidden > 0 ? `Add labels to see the other ${hidden}.` : undefined}>
      <LimitedList isTight entries={listed} limit={limit}>
        {(alert) => {
          const { name, places, affected } = withName(texts.describeAlert(alert));
          const address = formatFilterAddress('explain', alert.labels);
          return (
            <Row key={address} severity={getDisplaySeverity(alert.labels)}>
              <Item title={[name, ...places, ...affected].join(' · ')} href={address} />
              <Cell>{alert.state}</Cell>
            </Row>
          );
        }}
      </LimitedList>
    </Card>
  );
}
