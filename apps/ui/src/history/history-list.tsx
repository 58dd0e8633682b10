import { Button } from '@mantine/core';
import { unknownEndText } from '@tocsin/api/timeline';
import { type Matcher, matchersText } from '@tocsin/labels/matchers/matcher';
import { useEffect, useState } from 'react';
import { formatAddress } from '../browser/address';
import { LabelList } from '../components/label-list';
import { LinkedText } from '../components/linked-text';
import { EmptyState, Loading, NotLoaded } from '../components/states';
import { doubtOf } from '../live/alert-properties';
import { durationText } from '../time/format-time';
import { ClockTime } from '../time/times';
import { Repetitions } from '../timeline/timeline';
import { useTimeline } from '../timeline/use-timeline';
import {
  type GroupEntry,
  historyEntries,
  type HistoryEntry,
  type JoinedEntry,
  joinRepeated,
  type PastAlert,
} from './history-entries';
import classes from './history-list.module.css';

const REFRESH_MS = 10_000;
const PAGE_SIZE = 100;
/** Many events have no entry, so more are loaded until there are this many, or until so many pages were searched. */
const MIN_ENTRIES = 30;
const SEARCHED_PAGES = 10;

interface Props {
  /** Parameters of `GET /api/tocsin/v1/timeline`. */
  readonly query: Readonly<Record<string, string>>;
  readonly matchers?: readonly Matcher[];
  /** Fingerprints of the only past alerts to show. Absent: all. */
  readonly only?: ReadonlySet<string> | undefined;
}

/** Notifications, acknowledgements and past alerts, newest first. */
export function HistoryList({ query, matchers = [], only }: Props) {
  const filter = matchers.length === 0 ? '' : matchersText(matchers);
  const found = useTimeline({ ...query, ...(filter && { filter }) }, PAGE_SIZE, REFRESH_MS);
  const { data, error, hasNextPage, fetchNextPage, isFetching } = found;
  const entries = historyEntries(data?.pages.flatMap(({ events }) => events) ?? [], matchers, only);
  const pages = data?.pages.length ?? 0;
  const [maxPages, setMaxPages] = useState(SEARCHED_PAGES);
  const isSearching = hasNextPage && error === null && entries.length < MIN_ENTRIES && pages < maxPages;
  const needsMore = isSearching && !isFetching;
  useEffect(() => {
    if (needsMore) void fetchNextPage();
  }, [needsMore, fetchNextPage]);

  if (data === undefined) return <NotLoaded query={found} />;
  if (entries.length === 0 && isSearching) return <Loading />;
  if (entries.length === 0 && !hasNextPage) return <EmptyState title="No entries found" />;
  const loadOlder = (): void => {
    setMaxPages(pages + SEARCHED_PAGES);
    void fetchNextPage();
  };
  return (
    <>
      {entries.length === 0 && <p role="status">No entries found among the latest events.</p>}
      <ol className={classes.entries}>
        {joinRepeated(entries).map((joined) => (
          <Entry key={joined.entry.key} joined={joined} />
        ))}
      </ol>
      {error !== null && <p role="alert">Could not load all entries: {error.message}</p>}
      {hasNextPage && (
        <Button variant="subtle" size="compact-sm" loading={isFetching} onClick={loadOlder}>
          Load older
        </Button>
      )}
    </>
  );
}

const outcomes = {
  notified: 'Notified',
  failed: 'Failed',
  acknowledged: 'Acknowledged',
  withdrawn: 'Withdrawn',
  resolved: 'Resolved',
} as const satisfies Record<HistoryEntry['kind'], string>;

function Entry({ joined: { entry, count, sinceMs } }: { joined: JoinedEntry }) {
  const isUnknown = entry.kind === 'resolved' && doubtOf(entry.alert) !== undefined;
  return (
    <li data-kind={isUnknown ? 'no data' : entry.kind}>
      <ClockTime ms={entry.atMs} seconds />
      <span className={classes.outcome}>{isUnknown ? 'Ended' : outcomes[entry.kind]}</span>
      <span className={classes.what}>
        {entry.kind === 'resolved' ? <PastAlertText entry={entry} /> : <GroupEntryText entry={entry} />}
        <Repetitions count={count} sinceMs={sinceMs} />
      </span>
    </li>
  );
}

function PastAlertText({ entry: { alert } }: { entry: PastAlert }) {
  const { fingerprint, labels, startsAtMs, endsAtMs, reason } = alert;
  const noData = doubtOf(alert);
  const why = noData === undefined ? reason : unknownEndText(noData);
  return (
    <>
      <a href={formatAddress(['alerts'], [['alert', fingerprint]])}>{labels['alertname'] ?? 'Alert'}</a>
      <LabelList labels={labels} without={['alertname']} />
      <span className={classes.text}>
        {why !== undefined && `${why}; `}was firing for {durationText(endsAtMs - startsAtMs)}
      </span>
    </>
  );
}

function GroupEntryText({ entry }: { entry: GroupEntry }) {
  const { receiver, groupLabels, text } = entry;
  return (
    <>
      <a href={groupAddress(entry)}>{receiver}</a>
      <LabelList labels={groupLabels} />
      <span className={classes.text}>
        <LinkedText>{text}</LinkedText>
      </span>
    </>
  );
}

/** The only alert that it is about, or its group. */
function groupAddress({ fingerprints: [first, ...others], receiver, groupLabels }: GroupEntry): string {
  if (first !== undefined && others.length === 0) return formatAddress(['alerts'], [['alert', first]]);
  const matchers = Object.entries(groupLabels).map(([name, value]) => ({ name, op: '=' as const, value }));
  return formatAddress(
    ['alerts'],
    [
      ['filter', matchers.length === 0 ? '' : matchersText(matchers)],
      ['filter', matchersText([{ name: '@receiver', op: '=', value: receiver }])],
    ],
  );
}
