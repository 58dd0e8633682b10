import { getMessageId, type TimelineEvent, type TimelinePage } from '@tocsin/api/timeline';
import { formatLabelMatchers } from '@tocsin/labels/matchers/matcher';
import { callNotifier } from '../client/call-api';
import { parseLabelArguments } from '../command-line/arguments';
import { type RunCommand } from '../command-line/command';
import { formatEventTime } from '../command-line/local-time';
import { formatOutput, formatTitledTable } from '../command-line/text-output';
import { readPeriodQuery } from '../command-line/time-flags';

const FILTERS = ['fingerprint', 'group', 'receiver', 'integration', 'kind', 'limit'];

/** Runs `tocsin timeline`, which prints the notifier's event history. */
export const timeline: RunCommand = async (flags, args, console) => {
  const query = readPeriodQuery(flags, FILTERS, Date.now());
  if (args.length > 0) query.set('filter', formatLabelMatchers(parseLabelArguments(args)));
  const path = `/api/tocsin/v1/timeline?${query}`;
  const page = await callNotifier<TimelinePage>(flags, { path });
  console.out(formatOutput(flags, page, formatTimeline));
  if (page.next !== null)
    console.err('These are only the latest events. For earlier ones, set --to or raise --limit.\n');
  return 0;
};

/** Formats the events oldest first, like a log. The API returns them newest first. */
export function formatTimeline({ events }: TimelinePage): string {
  return events.length === 0 ? 'No events.\n' : formatEvents(events.toReversed());
}

/** Formats events as a table, in the given order. Each ends with its receiver, group labels, and message ID. */
export function formatEvents(events: readonly TimelineEvent[]): string {
  const rows = events.map((event) => {
    const { at, kind, message, receiver = '', groupKey = '' } = event;
    // A group key starts with the matchers of its route, which say less than the receiver does.
    const groupLabels = groupKey.replace(/^.*?\}:(?=\{)/, '');
    const context = [receiver, groupLabels].filter((part) => part !== '{}' && !message.includes(part));
    const messageId = getMessageId(event);
    if (messageId !== null) context.push(`message ID ${messageId}`);
    return [formatEventTime(at), kind, [message, ...context].join('  ')];
  });
  return formatTitledTable([['TIME', 'KIND', 'EVENT'], ...rows]);
}
