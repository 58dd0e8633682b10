import { Button } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import type { Silence } from '@tocsin/api/silences';
import { useDeferredValue, useMemo, useState } from 'react';
import { choiceParam, formatAddress, param } from '../../browser/address';
import { changeParams, useAddress } from '../../browser/use-address';
import { ListPage, LongList, SearchInput, StateTabs } from '../../components/list-page';
import { EmptyState, Loading } from '../../components/states';
import { plural } from '../../components/texts';
import { expireSilence, extendSilence, type UpdateResult, updateSilences } from '../../silencing/silences.client';
import { useNow } from '../../time/times';
import { filterSilences, getSilenceState, type SilenceState, sortSilences } from './filter-silences';
import { formatSilenceMatchers } from './silence-draft';
import classes from './silence-list.module.css';
import { SilenceRow } from './silence-row';
import { useSilence, useSilences } from './use-silences';

const states = { active: 'Active', pending: 'Pending', expired: 'Expired' } satisfies Record<SilenceState, string>;
const ROW_PX = 66;

/** Lists the silences. `openId` is the ID of the expanded silence, or '' if none is expanded. */
export function SilenceList({ openId }: { openId: string }) {
  const { params } = useAddress();
  const nowMs = useNow(10_000);
  const { silence: opened, error: openError } = useSilence(openId);
  const [selectedIds, setSelectedIds] = useState<ReadonlySet<string>>(new Set());
  const state = choiceParam(params, 'state', states) ?? (opened ? getSilenceState(opened, nowMs) : 'active');
  const text = useDeferredValue(param(params, 'text'));

  const { silences, hasOld, isLoaded, isLoading, alertCounts, lastMatches } = useSilences({
    withOld: state === 'expired',
  });
  const shown = useMemo(
    () => sortSilences(filterSilences(silences, state, text, nowMs), state),
    [silences, state, text, nowMs],
  );

  // Scroll only to the silence in the initial URL, and not to those that the user expands later.
  const [linkedId] = useState(openId);
  const linkedIndex = shown.findIndex(({ id }) => id === linkedId);

  const getCount = (of: SilenceState): number | null =>
    (of === 'expired' ? !hasOld : !isLoaded) ? null : filterSilences(silences, of, text, nowMs).length;
  const toggle = (id: string): void => setSelectedIds((before) => toggled(before, id));

  const toolbar = (
    <>
      <StateTabs
        states={states}
        value={state}
        getCount={getCount}
        onChange={(value) => changeParams({ state: value })}
      />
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
              ? 'To create a silence, select “New silence” or silence an alert.'
              : undefined}
          </EmptyState>
        )
      ) : (
        <LongList items={shown} getKey={({ id }) => id} rowPx={ROW_PX} linkedIndex={linkedIndex}>
          {(silence) => (
            <SilenceRow
              silence={silence}
              state={state}
              alertCount={alertCounts.get(silence.id) ?? 0}
              lastMatch={lastMatches && lastMatches[silence.id]}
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

const HOUR_MS = 3_600_000;
const extensions = [
  ['1h', HOUR_MS],
  ['4h', 4 * HOUR_MS],
  ['1d', 24 * HOUR_MS],
] as const;

interface BulkActionsProps {
  readonly selected: readonly Silence[];
  readonly all: readonly Silence[];
  /** The state that all listed silences are in. */
  readonly state: SilenceState;
  readonly onSelect: (silences: readonly Silence[]) => void;
}

/** Extends or expires the selected silences, and shows the result. */
function BulkActions({ selected, all, state, onSelect }: BulkActionsProps) {
  const [isConfirming, setConfirming] = useState(false);
  const [isBusy, setBusy] = useState(false);
  const [result, setResult] = useState<UpdateResult | null>(null);
  const queryClient = useQueryClient();
  const update = async (action: (silence: Silence) => Promise<void>): Promise<void> => {
    setBusy(true);
    setConfirming(false);
    const next = await updateSilences(selected, action);
    setBusy(false);
    setResult(next);
    // Silences that could not be updated stay selected for another attempt.
    onSelect(next.failures.map(({ silence }) => silence));
    await queryClient.invalidateQueries({ queryKey: ['silences'] });
  };
  if (selected.length === 0 && result === null) return null;
  return (
    <div className={classes.bulkActions} role="region" aria-label="Selected silences">
      {result !== null && (
        <p role="status">
          {countText(result.updated)} updated.
          {result.failures.map(({ silence, message }) => (
            <span key={silence.id} className={classes.failure}>
              {formatSilenceMatchers(silence)}: {message}
            </span>
          ))}
        </p>
      )}
      {selected.length > 0 && (
        <>
          <strong>{selected.length} selected</strong>
          {selected.length < all.length && (
            <Button size="compact-xs" variant="subtle" onClick={() => onSelect(all)}>
              Select all {all.length}
            </Button>
          )}
          {state !== 'expired' &&
            extensions.map(([text, ms]) => (
              <Button
                key={text}
                size="compact-xs"
                variant="default"
                disabled={isBusy}
                onClick={() => void update((silence) => extendSilence(silence, ms))}
              >
                Extend {text}
              </Button>
            ))}
          {state !== 'expired' && !isConfirming && (
            <Button size="compact-xs" variant="default" disabled={isBusy} onClick={() => setConfirming(true)}>
              Expire …
            </Button>
          )}
          {isConfirming && (
            <Button size="compact-xs" color="red" autoFocus onClick={() => void update(expireSilence)}>
              Expire {countText(selected.length)}
            </Button>
          )}
        </>
      )}
      <Button
        size="compact-xs"
        variant="subtle"
        color="gray"
        onClick={() => {
          onSelect([]);
          setResult(null);
          setConfirming(false);
        }}
      >
        Close
      </Button>
    </div>
  );
}

function countText(count: number): string {
  return `${count} ${plural(count, 'silence')}`;
}

/** Returns a copy of the set with the value removed if it was present, or added if it was not. */
function toggled(set: ReadonlySet<string>, value: string): ReadonlySet<string> {
  const copy = new Set(set);
  if (!copy.delete(value)) copy.add(value);
  return copy;
}
