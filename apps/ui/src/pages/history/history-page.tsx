import { Box, Button } from '@mantine/core';
import type { History } from '@tocsin/api/timeline';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import { Fragment, useState } from 'react';
import { param, timeParam } from '../../browser/address';
import { useSettings } from '../../browser/local-storage.client';
import { changeParams, navigate, useAddress } from '../../browser/use-address';
import { ListPage } from '../../components/list-page';
import { plural } from '../../components/texts';
import { FilterBar } from '../../filter/filter-bar';
import { parseFilterParams, withFilterParams } from '../../filter/filter-params';
import { isOnLabel, isOnReceiver, formatTerm } from '../../filter/term';
import { HistoryList, useHistory } from '../../history/history-list';
import { getLastNight } from '../../time/days';
import { formatClockTime } from '../../time/format-time';
import { ClockTime, TimeInput, useNow } from '../../time/times';
import { Timeline } from '../../timeline/timeline';
import { type TimelineQuery, useTimeline } from '../../timeline/use-timeline';
import classes from './history-page.module.css';

const HOUR_MS = 3_600_000;

const timeText = (ms: number | null): string => (ms === null ? '' : new Date(ms).toISOString());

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
  const { terms, errors } = parseFilterParams(params);
  const text = terms.find((term) => term.kind === 'text');
  const failed = terms.find((term) => formatTerm(term) === '@notification="failed"');
  const matchers = terms.flatMap((term) => (isOnLabel(term) || isOnReceiver(term) ? [term.matcher] : []));
  const isUnused = terms.length > matchers.length + Number(!!text) + Number(!!failed);
  const endAt = (ms: number | null): void => changeParams({ until: timeText(ms), night: '' });
  const toolbar = (
    <>
      <Toggle label="Last night" isOn={!!night} onClick={() => changeParams({ night: night ? '' : 'true' })} />
      <Toggle label="People only" isOn={!!people} onClick={() => changeParams({ people: people ? '' : 'true' })} />
      <Box hiddenFrom="sm" ml="auto">
        <Toggle label="Filters" isOn={isOpen} onClick={() => setOpen(!isOpen)} />
      </Box>
      <div className={classes.filters} data-closed={(!isOpen && terms.length === 0) || undefined}>
        <Box flex="1 1 18rem" miw={0}>
          <FilterBar
            terms={terms}
            onChange={(next) => navigate(['history'], withFilterParams(params, next), { replace: true })}
            label="Filter history"
            placeholder="Name, label, person or text"
            errors={[
              ...errors,
              isUnused
                ? 'History can filter only by labels, @receiver, @notification="failed", and one search text'
                : '',
            ]}
          />
        </Box>
        <TimeInput label="Until" prefix="to" ms={toMs} onChange={endAt} />
      </div>
    </>
  );
  const period = { from: timeText(fromMs), to: timeText(toMs) };
  const query = { ...period, kind: failed ? 'dead-letter' : '', people, text: text?.text ?? '' };
  const { data } = useHistory({ query, matchers });
  // Rejected alerts have labels, but no receivers or notifications.
  const showsRejected = !people && terms.every(isOnLabel);
  const filter = matchers.length === 0 ? '' : formatMatchers(matchers);
  return (
    <ListPage title="History" toolbar={toolbar}>
      <div className="scrolling">
        <div className={classes.period}>
          <span>
            <ClockTime ms={fromMs} /> – {toMs === null ? 'now' : <ClockTime ms={toMs} />}
          </span>
          <a href="#/explain">Why was I (not) notified?</a>
        </div>
        {data && <PagesChart calls={data.calls} fromMs={fromMs} toMs={toMs ?? nowMs + HOUR_MS} />}
        {showsRejected && <RejectedAlerts query={{ ...period, filter }} />}
        <HistoryList query={query} matchers={matchers} />
        {data && (
          <Button variant="subtle" size="md" onClick={() => endAt(fromMs)}>
            Earlier
          </Button>
        )}
      </div>
    </ListPage>
  );
}

function Toggle({ label, isOn, onClick }: { label: string; isOn: boolean; onClick: () => void }) {
  return (
    <Button px={{ base: 6, sm: 'sm' }} variant={isOn ? 'filled' : 'default'} aria-pressed={isOn} onClick={onClick}>
      {label}
    </Button>
  );
}

/** The number of rejections that are shown at first. */
const REJECTED_LIMIT = 5;

/** Lists the alerts that the notifier did not accept. Renders nothing if there are none. */
function RejectedAlerts({ query }: { query: TimelineQuery }) {
  const params = Object.entries(query).filter(([, value]) => value !== '');
  const rejected = { ...Object.fromEntries(params), kind: 'rejected' };
  const { data } = useTimeline(rejected, REJECTED_LIMIT);
  if (!data?.pages[0]?.events.length) return null;
  return (
    <section className={classes.rejected} aria-label="Rejected alerts">
      <p>
        <b className="error">Rejected alerts.</b> Tocsin did not accept these alerts, so they caused no notifications.
        Check their senders.
      </p>
      <Timeline query={rejected} limit={REJECTED_LIMIT} />
    </section>
  );
}

/** Charts the pages in the period, with a line for each person and a dot for each page. */
function PagesChart({ calls, fromMs, toMs }: Pick<History, 'calls'> & { fromMs: number; toMs: number }) {
  const { zone } = useSettings();
  if (calls.length === 0) return null;
  const at = (ms: number) => ({ left: `${(100 * (ms - fromMs)) / (toMs - fromMs)}%` });
  const stepMs = Math.round((toMs - fromMs) / 7 / HOUR_MS) * HOUR_MS;
  const hours = [1, 2, 3, 4, 5, 6].map((step) => fromMs + step * stepMs);
  return (
    <section className={classes.pages} aria-label="Pages by person">
      {Array.from(new Set(calls.map(({ receiver }) => receiver)), (name) => {
        const own = calls.filter(({ receiver }) => receiver === name);
        const count = own.filter(({ isReached }) => isReached).length;
        return (
          <Fragment key={name}>
            <b className="ellipsis">{name}</b>
            <span className={classes.track} aria-hidden>
              {own.map(({ atMs, isReached }, index) => (
                <b
                  key={index}
                  style={at(atMs)}
                  title={formatClockTime(atMs, toMs, zone)}
                  className={isReached ? '' : 'error'}
                >
                  {isReached ? '●' : '✕'}
                </b>
              ))}
            </span>
            {count === 0 ? <b className="error">unreachable</b> : <span>{`${count} ${plural(count, 'page')}`}</span>}
          </Fragment>
        );
      })}
      <span className={classes.track} style={{ border: 0 }} aria-hidden>
        {hours.map((ms) => (
          <span key={ms} className="dimmed" style={at(ms)}>
            {formatClockTime(ms, ms, zone)}
          </span>
        ))}
      </span>
    </section>
  );
}
