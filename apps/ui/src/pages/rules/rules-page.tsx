import { NativeSelect } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useDeferredValue, useMemo } from 'react';
import { choiceParam, param } from '../../browser/address';
import { changeParams, useAddress } from '../../browser/use-address';
import { ListPage, LongList, SearchInput, StateTabs } from '../../components/list-page';
import { EmptyState, NoEvaluator, NotLoaded, StaleDataWarning } from '../../components/states';
import { RuleRow } from './rule-row';
import { filterRules, sortings, statusFilters } from './rules';
import { rulesQuery, rulesRefreshMs } from './rules.client';

const ROW_PX = 56;

/** Renders `#/rules`: the rules of the evaluator that the notifier is connected to. */
export default function RulesPage() {
  const { params } = useAddress();
  const query = useQuery(rulesQuery);
  const { data } = query;
  const filter = choiceParam(params, 'state', statusFilters) ?? 'all';
  const sorting = choiceParam(params, 'sort', sortings) ?? 'urgent';
  const text = useDeferredValue(param(params, 'text'));
  const openKey = param(params, 'rule');
  const entries = useMemo(() => filterRules(data ?? [], filter, text, sorting), [data, filter, text, sorting]);

  if (data === undefined) return <NotLoaded query={query} />;
  if (data === null) return <NoEvaluator title="Rules" purpose="show rules" />;
  const toolbar = (
    <>
      <StateTabs
        states={statusFilters}
        value={filter}
        getCount={(status) => filterRules(data, status, text, 'file').length}
        onChange={(state) => changeParams({ state: state === 'all' ? '' : state })}
      />
      <SearchInput
        label="Search rules"
        placeholder="Search name, group, file, expression"
        value={param(params, 'text')}
        onChange={(value) => changeParams({ text: value })}
      />
      <NativeSelect
        size="xs"
        aria-label="Sort"
        value={sorting}
        onChange={(event) => changeParams({ sort: event.currentTarget.value })}
        data={Object.entries(sortings).map(([value, label]) => ({ value, label }))}
      />
      <StaleDataWarning query={query} everyMs={rulesRefreshMs(data.length)} />
    </>
  );
  return (
    <ListPage title="Rules" toolbar={toolbar}>
      {entries.length === 0 ? (
        <EmptyState title={data.length === 0 ? 'No rules loaded' : 'No rules match'} />
      ) : (
        <LongList items={entries} getKey={({ key }) => key} rowPx={ROW_PX}>
          {(entry) => (
            <RuleRow
              entry={entry}
              isOpen={entry.key === openKey}
              onToggle={() => changeParams({ rule: entry.key === openKey ? '' : entry.key })}
            />
          )}
        </LongList>
      )}
    </ListPage>
  );
}
