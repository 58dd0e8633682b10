import { backdateStart, foldPages, type Story, type StoryEntry, type StoryKind, tellStory } from '@tocsin/api/story';
import { Fragment, type ReactNode, useState } from 'react';
import { useSettings } from '../../browser/local-storage';
import {
  BellIcon,
  CheckIcon,
  ClockIcon,
  NoDataIcon,
  SendIcon,
  SuppressedIcon,
  WarningIcon,
} from '../../components/icons';
import { LinkedText } from '../../components/links';
import { Fact } from '../../components/page-layout';
import { Avatar } from '../../components/person';
import { NotLoaded } from '../../components/states';
import { Mark, type Tone } from '../../components/tones';
import { formatDay } from '../../time/days';
import { formatClockTime, formatShortDuration, formatUtcTime, toIsoTime } from '../../time/format-time';
import { useNow } from '../../time/times';
import classes from './alert-story.module.css';
import { NoEvents, Timeline } from './timeline';
import { useStoryEvents } from './use-timeline';

const MARKS: Readonly<Record<Exclude<StoryKind, 'person'>, readonly [Tone, ReactNode]>> = {
  firing: ['plain', <BellIcon />],
  sent: ['plain', <SendIcon />],
  failed: ['warning', <WarningIcon />],
  suppressed: ['silenced', <SuppressedIcon />],
  waiting: ['plain', <ClockIcon />],
  'no data': ['warning', <NoDataIcon />],
  resolved: ['good', <CheckIcon />],
};

interface Props {
  readonly fingerprint: string;
  /** When the alert began, in epoch ms. Null once it has ended. */
  readonly startsAtMs: number | null;
  /** What happens next unless someone acts. */
  readonly upcoming: readonly StoryEntry[];
  /** Whether to sum up the response, which is final only once the alert has ended. */
  readonly hasFigures: boolean;
  /** Shown above the raw events. */
  readonly children: ReactNode;
}

/** Tells what happened the last time that an alert fired, oldest first, with a switch to the raw events. */
export default function AlertStory({ fingerprint, startsAtMs, upcoming, hasFigures, children }: Props) {
  const { zone } = useSettings();
  const [showsAll, setShowsAll] = useState(false);
  const query = useStoryEvents(fingerprint);
  const [page] = query.data?.pages ?? [];
  if (page === undefined) return <NotLoaded query={query} />;
  const count = page.events.length;
  if (count === 0) return <NoEvents className="dimmed" since={page.historyBeginsAt} />;
  const story = tellStory(page.events, (ms) => formatClockTime(ms, ms, zone));
  const past = backdateStart(story.entries, startsAtMs ?? Infinity);
  const isPartial = page.next !== null && !story.hasStart;
  return (
    <div className={classes.story}>
      {hasFigures && !isPartial && <Figures story={story} />}
      {isPartial && !showsAll && <p className="dimmed">This summary covers only the latest {count} events.</p>}
      {showsAll && children}
      {showsAll ? (
        <Timeline query={{ fingerprint }} />
      ) : (
        <Entries past={foldPages(past)} upcoming={foldPages(upcoming)} />
      )}
      <button type="button" className="link" onClick={() => setShowsAll(!showsAll)}>
        {showsAll ? 'Back to the summary' : 'All events'}
      </button>
    </div>
  );
}

/** Renders the figures of an alert that paged someone. */
function Figures({ story: { acknowledgedAfterMs, peoplePaged } }: { story: Story }) {
  if (peoplePaged === 0) return null;
  return (
    <dl className={classes.figures}>
      <Fact name="People paged">{peoplePaged}</Fact>
      <Fact name="Acknowledged after">
        {acknowledgedAfterMs === null ? '–' : formatShortDuration(acknowledgedAfterMs)}
      </Fact>
    </dl>
  );
}

function Entries({ past, upcoming }: { past: readonly StoryEntry[]; upcoming: readonly StoryEntry[] }) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  const entries = [...past, ...upcoming];
  return (
    <ol>
      {entries.map((entry, index) => {
        const day = formatDay(entry.atMs, zone);
        const startsDay = day !== formatDay(entries[index - 1]?.atMs ?? nowMs, zone);
        return (
          <Fragment key={index}>
            {startsDay && <li className={classes.day}>{day}</li>}
            <Entry entry={entry} isUpcoming={index >= past.length} />
          </Fragment>
        );
      })}
    </ol>
  );
}

function Entry({ entry, isUpcoming }: { entry: StoryEntry; isUpcoming: boolean }) {
  const { atMs, kind, subject, action, detail, quote } = entry;
  const { zone } = useSettings();
  return (
    <li className={classes.entry} data-upcoming={isUpcoming || undefined}>
      <time dateTime={toIsoTime(atMs)} title={formatUtcTime(atMs)}>
        {formatClockTime(atMs, atMs, zone)}
      </time>
      {kind === 'person' ? <Avatar name={subject} /> : <Mark tone={MARKS[kind][0]}>{MARKS[kind][1]}</Mark>}
      <div>
        <b>{subject}</b> {action}
        {detail !== undefined && <small>{detail}</small>}
        {quote !== undefined && (
          <q>
            <LinkedText>{quote}</LinkedText>
          </q>
        )}
      </div>
    </li>
  );
}
