import { NativeSelect, SegmentedControl } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { sumBy } from '@tocsin/common/collections';
import { useDeferredValue, useMemo } from 'react';
import { choiceParam, formatQueryAddress, param } from '../../browser/address';
import { changeParams, useAddress } from '../../browser/use-address';
import { Card, LimitedList, ProblemRow } from '../../components/card';
import { LinkButton } from '../../components/link-button';
import { SearchField, useSelection } from '../../components/list-controls';
import { NoEvaluator } from '../../components/no-evaluator';
import { Screen } from '../../components/screen';
import { EmptyState, MissingRowWarning, NotLoaded, StaleDataWarning } from '../../components/states';
import { formatLargeCount, toOptions } from '../../components/texts';
import { useLive } from '../../live/use-live';
import { TimeFromNow } from '../../time/times';
import { useFiringHistory } from './firing-history';
import { RuleList } from './rule-list';
import { RulePanel } from './rule-panel';
import { filterRules, groupByWarning, type RuleEntry, type RuleWarning, sortings, statusFilters } from './rules';
import { rulesQuery, rulesRefreshMs } from './rules.api';

/** With more firing alerts than this, reading a day of `ALERTS` would burden the datasource. */
const MAX_ALERTS_FOR_HISTORY = 1_000;

/** Renders `#/rules`: the rules of the evaluator that the notifier is connected to, with the broken ones first. */
export default function RulesPage() {
  const query = useQuery(rulesQuery);
  const { data } = query;
  const { params } = useAddress();
  const filter = choiceParam(params, 'state', statusFilters) ?? 'all';
  const sorting = choiceParam(params, 'sort', sortings) ?? 'urgent';
  const text = useDeferredValue(param(params, 'text'));
  const entries = useMemo(() => filterRules(data ?? [], filter, text, sorting), [data, filter, text, sorting]);
  const selection = useSelection('rule', data ?? [], ({ key }) => key, entries[0]);
  const history = useFiringHistory(data != null && countFiring(data) <= MAX_ALERTS_FOR_HISTORY);

  if (data === undefined) return <NotLoaded query={query} />;
  if (data === null) return <NoEvaluator title="Rules" purpose="show rules" />;
  const controls = (
    <>
      <SearchField label="Search rules" placeholder="Name or expression" />
      <SegmentedControl
        aria-label="State"
        data={toOptions(statusFilters)}
        value={filter}
        onChange={(state) => changeParams({ state: state === 'all' ? '' : state })}
      />
    </>
  );
  const sort = (
    <NativeSelect
      size="xs"
      ml="auto"
      aria-label="Sort"
      value={sorting}
      onChange={(event) => changeParams({ sort: event.currentTarget.value })}
      data={toOptions(sortings)}
    />
  );
  const failing = entries.filter(({ status }) => status === 'failing');
  const listed = sorting === 'urgent' ? entries.slice(failing.length) : entries;
  const warnings = groupByWarning(entries);
  const { selected, onBack } = selection;
  return (
    <Screen
      title="Rules"
      state={<Totals entries={data} />}
      actions={data.length > 0 && controls}
      panel={selected && <RulePanel key={selected.key} entry={selected} history={history} onBack={onBack} />}
    >
      <StaleDataWarning query={query} everyMs={rulesRefreshMs(data.length)} />
      {selection.isMissing && <MissingRowWarning noun="rule" />}
      {failing.length > 0 && <FailingRules entries={failing} onSelect={selection.select} />}
      {warnings.length > 0 && <DatasourceWarnings warnings={warnings} onSelect={selection.select} />}
      {listed.length > 0 && (
        <Card footer={sort}>
          <RuleList entries={listed} sorting={sorting} history={history} selection={selection} />
        </Card>
      )}
      {entries.length === 0 && (
        <Card>
          <EmptyState title={data.length === 0 ? 'No rules loaded' : 'No rules match'} />
        </Card>
      )}
    </Screen>
  );
}

function countFiring(entries: readonly RuleEntry[]): number {
  return sumBy(entries, ({ rule }) => (rule.type === 'alerting' ? (rule.active?.firing ?? 0) : 0));
}

function Totals({ entries }: { entries: readonly RuleEntry[] }) {
  const groups = new Set(entries.map(({ group }) => group));
  const evaluatedMs = Math.max(0, ...Array.from(groups, ({ lastEvaluation }) => Date.parse(lastEvaluation)));
  return (
    <>
      {formatLargeCount(entries.length, 'rule')}
      {evaluatedMs > 0 && (
        <>
          , evaluated <TimeFromNow at={evaluatedMs} /> ago
        </>
      )}
    </>
  );
}

interface DatasourceWarningsProps {
  readonly warnings: readonly RuleWarning[];
  readonly onSelect: (entry: RuleEntry) => void;
}

function DatasourceWarnings({ warnings, onSelect }: DatasourceWarningsProps) {
  return (
    <Card>
      <LimitedList label="Warnings" entries={warnings} limit={3}>
        {({ text, first, count }) => (
          <ProblemRow
            key={text}
            tone="warning"
            title="Warning from the datasource"
            note={count === 1 ? first.rule.name : `${count.toLocaleString('en')} rules`}
            detail={text}
            onSelect={() => onSelect(first)}
          />
        )}
      </LimitedList>
    </Card>
  );
}

function FailingRules({ entries, onSelect }: { entries: readonly RuleEntry[]; onSelect: (entry: RuleEntry) => void }) {
  const { hasMetrics = true } = useLive().evaluator;
  return (
    <Card>
      <LimitedList label="Problems" entries={entries} limit={4}>
        {(entry) => {
          const { type, name, query, lastError, datasourceType } = entry.rule;
          return (
            <ProblemRow
              key={entry.key}
              tone="critical"
              title={`${name} ${type === 'alerting' ? 'cannot fire or resolve' : 'is not recorded'}`}
              note={entry.group.name}
              detail={`Its evaluation fails: ${lastError}`}
              onSelect={() => onSelect(entry)}
            >
              {hasMetrics && datasourceType !== 'vlogs' && (
                <LinkButton className="for-desktop" size="xs" href={formatQueryAddress(query)}>
                  Open query
                </LinkButton>
              )}
            </ProblemRow>
          );
        }}
      </LimitedList>
    </Card>
  );
}
