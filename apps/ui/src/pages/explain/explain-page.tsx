import type { Explanation } from '@tocsin/api/explanation';
import type { Labels } from '@tocsin/labels/label-set';
import { useMemo } from 'react';
import { formatAddress } from '../../browser/address';
import { navigate, useAddress } from '../../browser/use-address';
import { LabelList } from '../../components/label-list';
import { EmptyState, NotLoaded } from '../../components/states';
import { AnswersAndRoute, useExplanation } from '../../explain/explain-alert';
import { isSearch, questionLabels } from '../../explain/question-labels';
import { FilterBar } from '../../filter/filter-bar';
import { parseFilterParams, withTerms } from '../../filter/filter-params';
import { alertFilter, equalTerm, hasAge, type Term } from '../../filter/term';
import { labelOf } from '../../live/alert-properties';
import { useShown } from '../../live/use-live';
import { useNow } from '../../time/times';
import classes from './explain-page.module.css';

const MAX_CHOICES = 20;

/** `#/explain?filter={…}`: why was I (not) notified of an alert with these labels? Notifications link to this page. */
export default function ExplainPage() {
  const { params } = useAddress();
  const { terms, errors } = useMemo(() => parseFilterParams(params), [params]);
  const labels = useMemo(() => questionLabels(terms), [terms]);
  const query = useExplanation(labels, { isExact: false });
  const { data } = query;
  const hasLabels = Object.keys(labels).length > 0;
  return (
    <div className={classes.page}>
      <h1>Why was I (not) notified?</h1>
      <p>Enter the labels of an alert, firing or not.</p>
      <FilterBar
        terms={terms}
        onChange={(next) => navigate(['explain'], withTerms(params, next), { replace: true })}
        label="Labels of the alert"
        placeholder={'alertname="DiskFull", node="db-3"'}
        errors={errors}
      />
      {terms.length === 0 && <EmptyState title="No labels entered">For example alertname="DiskFull".</EmptyState>}
      {hasLabels && data === undefined && <NotLoaded query={query} />}
      {hasLabels && data !== undefined && <Explained explanation={data} />}
      {isSearch(terms) && !data?.alert && !data?.matching.length && <FoundAlerts terms={terms} />}
    </div>
  );
}

/** The answer for the alert that is meant, under its name, or the alerts to choose from. */
function Explained({ explanation }: { explanation: Explanation }) {
  const { labels, matching } = explanation;
  if (matching.length > 0) return <Choices title="Several alerts have these labels. Choose one:" alerts={matching} />;
  return (
    <>
      <h2>
        {labelOf(labels, 'alertname')} <LabelList labels={labels} without={['alertname']} />
      </h2>
      <AnswersAndRoute explanation={explanation} />
    </>
  );
}

/** Firing alerts that a text, a regular expression or a field such as `@state` finds. */
function FoundAlerts({ terms }: { terms: readonly Term[] }) {
  const { alerts, groups } = useShown();
  const nowMs = useNow(hasAge(terms) ? 10_000 : 86_400_000);
  const found = useMemo(() => alerts.filter(alertFilter(terms, groups, nowMs)), [terms, alerts, groups, nowMs]);
  if (found.length === 0) return null;
  return <Choices title="Firing alerts found by this search:" alerts={found} />;
}

function Choices({ title, alerts }: { title: string; alerts: readonly Choice[] }) {
  return (
    <section className={classes.matching}>
      <h2>{title}</h2>
      <ul>
        {alerts.slice(0, MAX_CHOICES).map(({ labels, state }) => (
          <li key={JSON.stringify(labels)}>
            <a href={explainAddress(labels)}>
              <strong>{labelOf(labels, 'alertname')}</strong> <LabelList labels={labels} without={['alertname']} />
            </a>
            {state !== undefined && ` ${state}`}
          </li>
        ))}
      </ul>
      {alerts.length > MAX_CHOICES && <p>{`and ${alerts.length - MAX_CHOICES} more. Add labels to see them.`}</p>}
    </section>
  );
}

interface Choice {
  readonly labels: Labels;
  readonly state?: string;
}

function explainAddress(labels: Labels): string {
  const terms = Object.entries(labels).map(([name, value]) => equalTerm(name, value));
  return formatAddress(['explain'], withTerms([], terms));
}
