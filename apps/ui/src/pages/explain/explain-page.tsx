import type { Explanation } from '@tocsin/api/explanation';
import type { Labels } from '@tocsin/labels/label-set';
import { useMemo } from 'react';
import { navigate, useAddress } from '../../browser/use-address';
import { LabelList } from '../../components/label-list';
import { DocumentPage, PageSection } from '../../components/page-layout';
import { NotLoaded } from '../../components/states';
import { ExplanationWithRoute, useExplanation } from '../../explain/explain-alert';
import { FilterBar } from '../../filter/filter-bar';
import { formatFilterAddress, parseFilterParams, withFilterParams } from '../../filter/filter-params';
import {
  createAlertFilter,
  createEqualityTerm,
  hasAge,
  isSearch,
  toExplainLabels,
  type FilterTerm,
} from '../../filter/term';
import { AlertChoices } from '../../history/alert-choices';
import { getLabel } from '../../live/alert-properties';
import { useShownState } from '../../live/use-live';
import { useNow } from '../../time/times';

const MAX_CHOICES = 20;

/** Renders `#/explain?filter={…}`, which explains why an alert did or didn't notify anyone. Notifications link here. */
export default function ExplainPage() {
  const { params } = useAddress();
  const { terms, errors } = useMemo(() => parseFilterParams(params), [params]);
  const labels = useMemo(() => toExplainLabels(terms), [terms]);
  const query = useExplanation(labels, { isExact: false });
  const { data } = query;
  const hasLabels = Object.keys(labels).length > 0;
  return (
    <DocumentPage
      title="Why was I (not) notified?"
      intro="Choose an alert or enter its labels. It doesn't have to be firing."
    >
      <FilterBar
        terms={terms}
        onChange={(next) => navigate(['explain'], withFilterParams(params, next), { replace: true })}
        label="Labels of the alert"
        placeholder={'alertname="DiskFull", node="db-3"'}
        errors={errors}
      />
      {terms.length === 0 &&
        OFFERS.map(([title, name, value]) => (
          <FoundAlerts key={title} title={title} terms={[createEqualityTerm(name, value)]} limit={5} />
        ))}
      {hasLabels && data === undefined && <NotLoaded query={query} />}
      {hasLabels && data !== undefined && <Explained explanation={data} />}
      {isSearch(terms) && (data ? !data.alert && !data.matching.length : !hasLabels) && (
        <FoundAlerts title="Firing alerts found by this search:" terms={terms} />
      )}
    </DocumentPage>
  );
}

/** Renders the explanation or, if several alerts have the labels, a list to choose from. */
function Explained({ explanation }: { explanation: Explanation }) {
  const { labels, matching } = explanation;
  if (matching.length > 0) return <Choices title="Several alerts have these labels. Choose one:" alerts={matching} />;
  return (
    <PageSection title={getLabel(labels, 'alertname')} note={<LabelList labels={labels} without={['alertname']} />}>
      <ExplanationWithRoute explanation={explanation} />
    </PageSection>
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
  const found = alerts.filter(createAlertFilter(terms, groups, nowMs)).sort((a, b) => b.startsAt - a.startsAt);
  // List one alert of each name first, so that five suggestions aren't five pods with the same problem.
  const names = new Set<string | undefined>();
  const firsts = found.filter(({ labels: { alertname } }) => !names.has(alertname) && names.add(alertname));
  return found.length > 0 && <Choices title={title} alerts={[...new Set([...firsts, ...found])]} limit={limit} />;
}

function Choices(props: { title: string; alerts: readonly { labels: Labels }[]; limit?: number | undefined }) {
  const { title, alerts, limit = MAX_CHOICES } = props;
  const getAddress = ({ labels }: { labels: Labels }): string => formatFilterAddress('explain', labels);
  return (
    <PageSection title={title}>
      <AlertChoices alerts={alerts.slice(0, limit)} total={alerts.length} getAddress={getAddress} />
    </PageSection>
  );
}
