import { Button } from '@mantine/core';
import { getMessageId } from '@tocsin/api/timeline';
import { useSettings } from '../../browser/local-storage';
import { LinkedText } from '../../components/links';
import { NotLoaded } from '../../components/states';
import { formatClockTime } from '../../time/format-time';
import { ClockTime } from '../../time/times';
import { foldRepeated, localizeMessage, sortByEventTime } from './events';
import classes from './timeline.module.css';
import { type TimelineQuery, useTimeline } from './use-timeline';

/** Lists the timeline events that match a query, newest first, with a button to load older ones. */
export function Timeline({ query, limit }: { query: TimelineQuery; limit?: number }) {
  const { zone } = useSettings();
  const found = useTimeline(query, limit);
  const { data, hasNextPage, fetchNextPage, isFetchingNextPage } = found;
  if (data === undefined) return <NotLoaded query={found} />;
  const events = sortByEventTime(data.pages.flatMap((page) => page.events));
  if (events.length === 0) return <NoEvents className={classes.empty} since={data.pages.at(-1)?.historyBeginsAt} />;
  return (
    <>
      <ol className={classes.events}>
        {foldRepeated(events).map(({ latest, count, since }) => (
          <li key={latest.id} data-kind={latest.kind}>
            <ClockTime at={latest.at} seconds />
            <span>
              <LinkedText>{localizeMessage(latest, (ms) => formatClockTime(ms, ms, zone))}</LinkedText>
              {count > 1 && (
                <span className="dimmed">
                  {' '}
                  ({count} times since <ClockTime at={since} seconds />)
                </span>
              )}
              <MessageId id={getMessageId(latest)} />
            </span>
          </li>
        ))}
      </ol>
      {hasNextPage && (
        <Button variant="subtle" size="compact-xs" loading={isFetchingNextPage} onClick={() => void fetchNextPage()}>
          Load older
        </Button>
      )}
    </>
  );
}

/** Says that a search found nothing, and where the timeline begins. */
export function NoEvents({ since, className }: { since: string | undefined; className: string | undefined }) {
  if (since === undefined) return <p className={className}>No events</p>;
  return (
    <p className={className}>
      No events since <ClockTime at={since} />, when the history begins
    </p>
  );
}

/** Shows enough of a webhook message's ID to find it in the receiver's log, and the whole ID on hover. */
function MessageId({ id }: { id: string | null }) {
  if (id === null) return null;
  return <span className="dimmed" title={id}>{` · message ID ${id.slice(0, 12)}…`}</span>;
}
