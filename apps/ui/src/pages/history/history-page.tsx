import { Button } from '@mantine/core';
import { filterEntries } from '@tocsin/common/records';
import { HOUR_MS } from '@tocsin/common/time/units';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import { useState } from 'react';
import { formatAddress, param, timeParam, withParams } from '../../browser/address';
import { useSettings } from '../../browser/local-storage';
import { changeParams, replaceParams, useAddress } from '../../browser/use-address';
import { Card } from '../../components/card';
import { Screen } from '../../components/screen';
import { FilterBar } from '../../features/filter/filter-bar';
import { parseFilterParams, withFilterParams } from '../../features/filter/filter-params';
import { formatTerm, isOnLabel, listHistoryMatchers, type FilterTerm } from '../../features/filter/term';
import { HistoryList } from '../../features/history/history-list';
import { useHistory } from '../../features/history/use-history';
import { useShownState } from '../../live/use-live';
import { SilenceDialog } from '../../features/silences/silence-dialog';
import type { SilenceProposal } from '../../features/silences/silence-proposal';
import { getLastNight } from '../../time/days';
import { TimeInput } from '../../components/time-field';
import { toIsoTime } from '../../time/format-time';
import { ClockTime, useNow } from '../../time/times';
import { Timeline } from '../../features/timeline/timeline';
import { type TimelineQuery, useTimeline } from '../../features/timeline/use-timeline';
import { AlertPanel } from '../alerts/alert-panel';
import classes from './history-page.module.css';
import { PagesChart } from './pages-chart';

const timeText = (ms: number | null): string => (ms === null ? '' : toIsoTime(ms));

/** Renders `#/history`: the alerts of one day or of last night, and who was paged for them. */
export default function HistoryPage() {
  const { params } = useAddress();
  const [isOpen, setOpen] = useState(false);
  const people = param(params, 'people');
  const night = param(params, 'night');
  const untilMs = timeParam(params, 'until');
  // Advance the period only once an hour, because each change reloads the list.
  const nowMs = useNow(HOUR_MS);
  const nightPeriod = getLastNight(useNow(60_000), useSettings().zone);
  const day = { fromMs: (untilMs ?? nowMs) - 24 * HOUR_MS, toMs: untilMs };
  const { fromMs, toMs } = night ? nightPeriod : day;
  const { terms } = parseFilterParams(params);
  const text = terms.find((term) => term.kind === 'text');
  const failed = terms.find((term) => formatTerm(term) === '@notification="failed"');
  const matchers = listHistoryMatchers(terms);
  const isUnused = terms.length > matchers.length + Number(!!text) + Number(!!failed);
  const endAt = (ms: number | null): void => changeParams({ until: timeText(ms), night: '' });
  const period = { from: timeText(fromMs), to: timeText(toMs) };
  const query = { ...period, kind: failed ? 'failed' : '', people, text: text?.text ?? '' };
  const { data } = useHistory({ query, matchers });
  // Rejected alerts have labels, but no receivers or notifications.
  const showsRejected = !people && terms.every(isOnLabel);
  const filter = matchers.length === 0 ? '' : formatMatchers(matchers);
  const openAlert = param(params, 'alert');
  const addTerm = (term: FilterTerm): void =>
    replaceParams(withFilterParams(withParams(params, { alert: '' }), [...terms, term]));
  const getAddress = (alert: string): string => formatAddress(['history'], withParams(params, { alert }));
  const periodText = (
    <>
      <ClockTime at={fromMs} /> – {toMs === null ? 'now' : <ClockTime at={toMs} />}
    </>
  );
  const actions = (
    <>
      <Toggle label="Last night" isOn={!!night} onClick={() => changeParams({ night: night ? '' : 'true' })} />
      <Toggle label="People only" isOn={!!people} onClick={() => changeParams({ people: people ? '' : 'true' })} />
      <span className={classes.filtersButton}>
        <Toggle label="Filters" isOn={isOpen} onClick={() => setOpen(!isOpen)} />
      </span>
    </>
  );
  const panel = openAlert !== '' && <OpenAlert key={openAlert} fingerprint={openAlert} onFilter={addTerm} />;
  return (
    <Screen title="History" state={periodText} actions={actions} panel={panel}>
      <div className={classes.filters} data-closed={(!isOpen && terms.length === 0) || undefined}>
        <div>
          <FilterBar
            label="Filter history"
            placeholder="Name, label, person or text"
            errors={[isUnused ? UNUSED_TERMS : '']}
          />
        </div>
        <TimeInput label="Until" prefix="to" ms={toMs} onChange={endAt} />
      </div>
      <p className={classes.period}>{periodText}</p>
      {showsRejected && <RejectedAlerts query={{ ...period, filter }} />}
      <Card>
        {data && <PagesChart pages={data.pages} fromMs={fromMs} toMs={toMs ?? nowMs + HOUR_MS} />}
        <HistoryList query={query} matchers={matchers} openAlert={openAlert} getAddress={getAddress} />
      </Card>
      {data && (
        <div className={classes.links}>
          <button type="button" className="link" onClick={() => endAt(fromMs)}>
            Earlier
          </button>
          <a href="#/explain">Why was I (not) notified?</a>
        </div>
      )}
    </Screen>
  );
}

const UNUSED_TERMS = 'History can filter only by labels, @receiver, @notification="failed", and one search text';

/** Renders the panel of an alert beside the history. */
function OpenAlert({ fingerprint, onFilter }: { fingerprint: string; onFilter: (term: FilterTerm) => void }) {
  const { alertById } = useShownState();
  const [silencing, setSilencing] = useState<SilenceProposal | null>(null);
  return (
    <>
      <AlertPanel
        fingerprint={fingerprint}
        alert={alertById.get(fingerprint)}
        from="History"
        onClose={() => changeParams({ alert: '' })}
        onSilence={setSilencing}
        onFilter={onFilter}
        showNotifications={false}
      />
      {silencing !== null && <SilenceDialog request={silencing} onClose={() => setSilencing(null)} />}
    </>
  );
}

function Toggle({ label, isOn, onClick }: { label: string; isOn: boolean; onClick: () => void }) {
  return (
    <Button px={{ base: 6, sm: 'sm' }} variant={isOn ? 'light' : 'default'} aria-pressed={isOn} onClick={onClick}>
      {label}
    </Button>
  );
}

/** The number of rejections that are shown at first. */
const REJECTED_LIMIT = 5;

/** Lists the alerts that the notifier did not accept. Renders nothing if there are none. */
function RejectedAlerts({ query }: { query: TimelineQuery }) {
  const rejected = { ...filterEntries(query, (_, value) => value !== ''), kind: 'rejected' };
  const { data } = useTimeline(rejected, REJECTED_LIMIT);
  if (!data?.pages[0]?.events.length) return null;
  return (
    <Card title="Rejected alerts" isPadded>
      <div className={classes.rejected}>
        <p>Tocsin did not accept these alerts, so they caused no notifications. Check their senders.</p>
        <Timeline query={rejected} limit={REJECTED_LIMIT} />
      </div>
    </Card>
  );
}
