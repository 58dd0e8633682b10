import { Button } from '@mantine/core';
import { getSeriesKey, type Silence } from '@tocsin/api/silences';
import { countIf } from '@tocsin/common/collections';
import { useDeferredValue, useMemo, useState } from 'react';
import { useAccess } from '../../access/use-access';
import { formatAddress, param } from '../../browser/address';
import { useSettings } from '../../browser/local-storage';
import { changeParams, navigate, useAddress } from '../../browser/use-address';
import { Card, HeadingRow, LimitedRows, Row, Rows } from '../../components/card';
import { PlusIcon } from '../../components/icons';
import { SearchField } from '../../components/list-controls';
import { Screen } from '../../components/screen';
import { Loading } from '../../components/states';
import { useLive } from '../../live/use-live';
import { midnights } from '../../time/days';
import { getTimeZoneName } from '../../time/format-time';
import { useNow } from '../../time/times';
import { BulkActions } from './bulk-actions';
import { filterSilences, type SilenceState, sortSilences } from './filter-silences';
import { findHeads, keepOnePerSeries } from './occurrences';
import classes from './silence-list.module.css';
import { SilencePanel } from './silence-panel';
import { ExpiredSilenceRow, type Matches, SilenceRow, WEEK_MS } from './silence-row';
import { useSilence, useSilences } from './use-silences';

const COLUMNS = 'minmax(0, 1.5fr) minmax(0, 1fr) minmax(0, 14.5rem)';
const MAX_ROWS = 50;
const MAX_RECENT_ROWS = 3;

/** Lists the silences. `openId` is the ID of the silence whose panel is open, or '' if there is none. */
export function SilenceList({ openId }: { openId: string }) {
  const { params } = useAddress();
  const { zone } = useSettings();
  const { mayChangeSilence } = useAccess();
  const nowMs = useNow(10_000);
  const text = useDeferredValue(param(params, 'text'));
  const showsAllExpired = param(params, 'state') === 'expired';
  const { silence: opened, error: openError } = useSilence(openId);
  const { silences, isLoading, alertCounts, lastMatches } = useSilences({ withOld: showsAllExpired });
  /** Null unless the user is selecting several silences. */
  const [selectedIds, setSelectedIds] = useState<ReadonlySet<string> | null>(null);

  const { active, scheduled, expired, heads } = useMemo(() => {
    const list = (state: SilenceState) => sortSilences(filterSilences(silences, state, text, nowMs), state);
    const active = list('active');
    const scheduled = keepOnePerSeries(list('pending'), active);
    const expired = showsAllExpired ? list('expired') : keepOnePerSeries(list('expired'), [...active, ...scheduled]);
    return { active, scheduled, expired, heads: findHeads(silences, nowMs) };
  }, [silences, text, nowMs, showsAllExpired]);
  const changeable = [...active, ...scheduled].filter(mayChangeSilence);
  const [todayMs = nowMs] = midnights(nowMs, zone, 0);

  const findHead = ({ id }: Silence) => heads.get(getSeriesKey(id));
  const getMatches = ({ id }: Silence): Matches => ({
    alertCount: alertCounts.get(id) ?? 0,
    lastMatch: lastMatches && lastMatches[id],
  });
  const toRowProps = (silence: Silence) => ({
    ...getMatches(silence),
    silence,
    isOpen: silence.id === openId || findHead(silence)?.id === openId,
    href: formatAddress(['silences', silence.id], params),
  });
  const renderRow = (silence: Silence, isActive: boolean) => {
    const { id } = silence;
    const selection =
      selectedIds && mayChangeSilence(silence)
        ? {
            isChecked: selectedIds.has(id),
            toggle: () => setSelectedIds(toggled(selectedIds, id)),
          }
        : null;
    const props = { ...toRowProps(silence), head: findHead(silence), isActive, todayMs, selection };
    return <SilenceRow key={id} {...props} />;
  };

  const panel = opened && (
    <SilencePanel
      key={openId}
      silence={opened}
      head={findHead(opened)}
      nowMs={nowMs}
      onClose={() => navigate(['silences'], params)}
      {...getMatches(opened)}
    />
  );
  const selectLink = changeable.length > 0 && selectedIds === null && (
    <button type="button" className="link" onClick={() => setSelectedIds(new Set())}>
      Select several to extend or expire
    </button>
  );
  return (
    <Screen title="Silences" state={<SilencedCount />} actions={<Actions />} panel={panel}>
      {opened === undefined && openError !== null && (
        <p role="alert">
          Could not load silence {openId}: {openError.message}
        </p>
      )}
      <Card footer={selectLink || undefined}>
        {selectedIds !== null && (
          <BulkActions
            selected={changeable.filter(({ id }) => selectedIds.has(id))}
            all={changeable}
            onSelect={(selected) => setSelectedIds(new Set(selected.map(({ id }) => id)))}
            onClose={() => setSelectedIds(null)}
          />
        )}
        <Rows columns={COLUMNS} label="Active and scheduled silences">
          <HeadingRow title="Active" count={active.length}>
            <WeekDays todayMs={todayMs} timeZone={getTimeZoneName(zone)} />
            <span />
          </HeadingRow>
          <LimitedRows entries={active} limit={MAX_ROWS}>
            {(silence) => renderRow(silence, true)}
          </LimitedRows>
          {active.length === 0 && (
            <EmptyRow isLoading={isLoading} text={text === '' ? 'No active silences' : 'No active silences match'} />
          )}
          {scheduled.length > 0 && <HeadingRow title="Scheduled" count={scheduled.length} />}
          <LimitedRows entries={scheduled} limit={MAX_ROWS}>
            {(silence) => renderRow(silence, false)}
          </LimitedRows>
        </Rows>
      </Card>
      <Card
        title={showsAllExpired ? 'Expired' : 'Recently expired'}
        action={
          <button
            type="button"
            className="link"
            onClick={() => changeParams({ state: showsAllExpired ? '' : 'expired' })}
          >
            {showsAllExpired ? 'Show only recent' : 'Show all'}
          </button>
        }
      >
        <Rows>
          <LimitedRows entries={expired} limit={showsAllExpired ? MAX_ROWS : MAX_RECENT_ROWS}>
            {(silence) => (
              <ExpiredSilenceRow key={silence.id} {...toRowProps(silence)} isOpen={silence.id === openId} />
            )}
          </LimitedRows>
          {expired.length === 0 && (
            <EmptyRow isLoading={isLoading} text={showsAllExpired ? 'None' : 'None in the last hour'} />
          )}
        </Rows>
      </Card>
    </Screen>
  );
}

function SilencedCount() {
  const { alerts, isLoaded } = useLive();
  const count = countIf(alerts, ({ silencedBy = [] }) => silencedBy.length > 0);
  if (!isLoaded) return null;
  return count === 1 ? '1 alert is silenced right now.' : `${count || 'No'} alerts are silenced right now.`;
}

function Actions() {
  const { mayRespond } = useAccess();
  return (
    <>
      <SearchField className={classes.search} label="Search silences" placeholder="Label, comment, or author" />
      {mayRespond && (
        <Button variant="filled" component="a" href={formatAddress(['silences', 'new'])} leftSection={<PlusIcon />}>
          New silence
        </Button>
      )}
    </>
  );
}

function EmptyRow({ isLoading, text }: { isLoading: boolean; text: string }) {
  return <Row>{isLoading ? <Loading /> : <span className="dimmed">{text}</span>}</Row>;
}

function WeekDays({ todayMs, timeZone }: { todayMs: number; timeZone: string }) {
  // Noon is on the right day even if the clocks change during the week.
  const noons = Array.from({ length: 7 }, (_, day) => new Date(todayMs + ((day + 0.5) * WEEK_MS) / 7));
  return (
    <div className={classes.weekDays} aria-hidden>
      {noons.map((noon, day) => (
        <span key={day}>{noon.toLocaleDateString(undefined, { timeZone, weekday: 'short' })}</span>
      ))}
    </div>
  );
}

/** Returns a copy of the set with the value removed if it was present, or added if it was not. */
function toggled(set: ReadonlySet<string>, value: string): ReadonlySet<string> {
  const copy = new Set(set);
  if (!copy.delete(value)) copy.add(value);
  return copy;
}
