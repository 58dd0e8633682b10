import { type TimelineEvent, type TimelinePage } from '@tocsin/api/timeline';
import { callNotifier } from '../client/call-api';
import { type RunCommand } from '../command-line/command';
import { formatOutput } from '../command-line/text-output';
import { readPeriodQuery } from '../command-line/time-flags';

const FILTERS = ['fingerprint', 'group', 'receiver', 'integration', 'kind', 'limit'];

/** Runs `tocsin timeline`, which prints the notifier's event history. */
export const timeline: RunCommand = async (flags, _args, console) => {
  const path = `/api/tocsin/v1/timeline?${readPeriodQuery(flags, FILTERS, Date.now())}`;
  const page = await callNotifier<TimelinePage>(flags, { path });
  console.out(formatOutput(flags, page, formatTimeline));
  if (page.next !== null)
    console.err('These are only the latest events. For earlier ones, set --to or raise --limit.\n');
  return 0;
};

/** Formats the events oldest first, like a log. The API returns them newest first. */
export function formatTimeline({ events }: TimelinePage): string {
  if (events.length === 0) return 'no events\n';
  return events.toReversed().map(formatEventLine).join('');
}

/** Formats an event as one line, with its time, kind, message, receiver, and group key. */
export function formatEventLine({ at, kind, message, receiver, groupKey }: TimelineEvent): string {
  const context = [receiver, groupKey].filter((part) => part !== undefined && !message.includes(part));
  return `${[at, kind.padEnd(15), message, ...context].join('  ')}\n`;
}
