import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { HistoryStart, TimelineEvent, TimelineFeed, TimelinePage } from '@tocsin/api/timeline';
import { describeError } from '@tocsin/common/log/log';
import { callNotifier, ResponseError, UnreachableError } from '../client/call-api';
import { type Console, UsageError } from '../command-line/command';
import { formatEventTime } from '../command-line/local-time';
import type { FlagValues } from '../command-line/parse-flags';

const PATH = '/api/tocsin/v1/timeline';
const POLL_INTERVAL_MS = 1_000;

/**
 * Runs `tocsin timeline --follow` until the process is stopped. Without `--cursor-file` and `--from`, it begins with the
 * latest events. Throws a `UsageError` for a problem that waiting can't fix.
 */
export async function followTimeline(
  flags: FlagValues,
  query: URLSearchParams,
  console: Console,
  formatText: (event: TimelineEvent) => string,
): Promise<never> {
  if (flags.isSet('to')) throw new UsageError('--follow has no end; remove --to');
  const format = flags.text('output') === 'json' ? (event: TimelineEvent) => JSON.stringify(event) : formatText;
  const print = (events: readonly TimelineEvent[]): void =>
    console.out(events.map((event) => `${format(event)}\n`).join(''));
  const cursorFile = flags.text('cursor-file');
  let cursor = cursorFile === '' ? null : readCursor(cursorFile);
  // A saved position wins over `--from`, which may be relative and would then skip events.
  if (cursor !== null) query.delete('from');
  if (cursorFile === '' && !flags.isSet('from')) {
    const page = await callNotifier<TimelinePage>(flags, { path: `${PATH}?${query}`, expectedField: 'events' });
    print(page.events.toReversed());
    cursor = page.latest;
  }
  query.delete('limit');
  for (;;) {
    if (cursor !== null) query.set('after', cursor);
    const feed = await fetchFeed(flags, query, console);
    if (feed.hasGap) console.err('Warning: events may be missing, because there is a gap after the last position.\n');
    if (feed.hasGap || query.has('from')) reportStart(feed, console);
    print(feed.events);
    await flushOutput();
    if (cursorFile !== '' && feed.latest !== null && feed.latest !== cursor) writeCursor(cursorFile, feed.latest);
    cursor = feed.latest;
    if (!feed.hasMore) await sleep(POLL_INTERVAL_MS);
  }
}

/** Says where the timeline begins, if the request reached further back. */
export function reportStart({ historyBeginsAt }: HistoryStart, console: Console): void {
  if (historyBeginsAt !== undefined) console.err(`The timeline begins at ${formatEventTime(historyBeginsAt)}.\n`);
}

/** Retries for as long as the notifier or its storage is unavailable, or limits the request rate. */
async function fetchFeed(flags: FlagValues, query: URLSearchParams, console: Console): Promise<TimelineFeed> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await callNotifier<TimelineFeed>(flags, { path: `${PATH}/feed?${query}`, expectedField: 'hasGap' });
    } catch (error) {
      const isTemporary =
        error instanceof UnreachableError ||
        (error instanceof ResponseError && (error.status >= 500 || error.status === 429));
      if (!isTemporary) throw error;
      if (attempt === 1) console.err(`Cannot read the timeline; retrying: ${error.message}\n`);
      await sleep(POLL_INTERVAL_MS);
    }
  }
}

/** Waits until the output has left this process, so that the position never gets ahead of it. */
function flushOutput(): Promise<void> {
  return new Promise((resolve, reject) => {
    process.stdout.write('', (error) => (error ? reject(new UsageError('the output was closed')) : resolve()));
  });
}

function readCursor(file: string): string | null {
  const text = withCursorFile(file, () => (existsSync(file) ? readFileSync(file, 'utf8').trim() : ''));
  if (!/^[\d@-]*$/.test(text)) throw new UsageError(`${file} is not a cursor file; choose another --cursor-file`);
  return text || null;
}

/** Replaces the file in one step, so that a crash leaves the old position or the new one. */
function writeCursor(file: string, cursor: string): void {
  withCursorFile(file, () => {
    writeFileSync(`${file}.new`, `${cursor}\n`, { flush: true });
    renameSync(`${file}.new`, file);
  });
}

function withCursorFile<T>(file: string, use: () => T): T {
  try {
    return use();
  } catch (error) {
    throw new UsageError(`cannot use --cursor-file ${file}: ${describeError(error)}`);
  }
}
