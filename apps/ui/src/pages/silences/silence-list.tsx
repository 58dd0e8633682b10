import { Button } from '@mantine/core';
import { useDeferredValue, useMemo, useState } from 'react';
import { choiceParam, formatAddress, param } from '../../browser/address';
import { changeParams, useAddress } from '../../browser/use-address';
import { ListPage, LongList, SearchInput, StateTabs } from '../../components/long-list';
import { EmptyState, Loading } from '../../components/states';
import { toggled } from '../../components/toggled';
import { useNow } from '../../time/times';
import { BulkActions } from './bulk-actions';
import { filterSilences, silenceState, type SilenceState, sortSilences } from './filter-silences';
import { SilenceRow } from './silence-row';
import { useSilence, useSilences } from './use-silences';

const states = { active: 'Active', pending: 'Pending', expired: 'Expired' } satisfies Record<SilenceState, string>;
const ROW_PX = 66;

/** `openId`: ID of the silence whose details are shown; '': none. */
export function SilenceList({ openId }: { openId: string }) {
  const { params } = useAddress();
  const nowMs = useNow(10_000);
  const { silence: opened, error: openError } = useSilence(openId);
  const [selectedIds, setSelectedIds] = useState<ReadonlySet<string>>(new Set());
  const state = choiceParam(params, 'state', states) ?? (opened ? silenceState(opened, nowMs) : 'active');
  const text = useDeferredValue(param(params, 'text'));

  const { silences, hasOld, isLoading, alertCounts, lastMatches } = useSilences({ withOld: state === 'expired' });
  const shown = useMemo(
    () => sortSilences(filterSilences(silences, state, text, nowMs), state),
    [silences, state, text, nowMs],
  );

  // Scrolls to the silence that the page was opened with, not to one that is opened in the list.
  const [linkedId] = useState(openId);
  const linkedIndex = shown.findIndex(({ id }) => id === linkedId);

  const countOf = (of: SilenceState): number | null =>
    of === 'expired' && !hasOld ? null : filterSilences(silences, of, text, nowMs).length;
  const toggle = (id: string): void => setSelectedIds((before) => toggled(before, id));

  const toolbar = (
    <>
      <StateTabs states={states} value={state} countOf={countOf} onChange={(value) => changeParams({ state: value })} />
      <SearchInput
        label="Search silences"
        placeholder="Search matchers, author, comment"
        value={param(params, 'text')}
        onChange={(value) => changeParams({ text: value })}
      />
      <Button size="xs" component="a" href={formatAddress(['silences', 'new'])}>
        New silence
      </Button>
    </>
  );
  return (
    <ListPage title="Silences" toolbar={toolbar}>
      {opened === undefined && openError !== null && (
        <p role="alert">
          Could not load silence {openId}: {openError.message}
        </p>
      )}
      <BulkActions
        selected={shown.filter(({ id }) => selectedIds.has(id))}
        state={state}
        all={shown}
        onSelect={(selected) => setSelectedIds(new Set(selected.map(({ id }) => id)))}
      />
      {shown.length === 0 ? (
        isLoading ? (
          <Loading />
        ) : (
          <EmptyState title={text === '' ? `No ${state} silences` : 'No silences match'}>
            {text === '' && state === 'active'
              ? 'To create a silence, press “New silence” or silence an alert.'
              : undefined}
          </EmptyState>
        )
      ) : (
        <LongList items={shown} keyOf={({ id }) => id} rowPx={ROW_PX} linkedIndex={linkedIndex}>
          {(silence) => (
            <SilenceRow
              silence={silence}
              state={state}
              alertCount={alertCounts.get(silence.id) ?? 0}
              lastMatch={lastMatches[silence.id]}
              isOpen={silence.id === openId}
              href={formatAddress(silence.id === openId ? ['silences'] : ['silences', silence.id], params)}
              isSelected={selectedIds.has(silence.id)}
              onToggle={toggle}
            />
          )}
        </LongList>
      )}
    </ListPage>
  );
}
