import { getMessageId, type TimelineEvent, type TimelinePage } from '@tocsin/api/timeline';
import { formatLabelMatchers } from '@tocsin/labels/matchers/matcher';
import { callNotifier } from '../client/call-api';
import { parseLabelArguments } from '../command-line/arguments';
import { type RunCommand, UsageError } from '../command-line/command';
import { formatEventTime } from '../command-line/local-time';
import { formatOutput, formatTitledTable, stripControlCharacters } from '../command-line/text-output';
import { readPeriodQuery } from '../command-line/time-flags';
import { followTimeline, reportStart } from './follow-timeline';

const FILTERS = ['fingerprint', 'group', 'receiver', 'integration', 'kind', 'limit'];

/** Runs `tocsin timeline`, which prints the notifier's event history. */
export const timeline: RunCommand = async (flags, args, console) => {
  const query = readPeriodQuery(flags, FILTERS, Date.now());
  if (args.length > 0) query.set('filter', formatLabelMatchers(parseLabelArguments(args)));
  if (flags.isOn('follow')) return followTimeline(flags, query, console, formatLine);
  if (flags.isSet('cursor-file')) throw new UsageError('--cursor-file requires --follow');
  const path = `/api/tocsin/v1/timeline?${query}`;
  const page = await callNotifier<TimelinePage>(flags, { path, expectedField: 'events' });
  console.out(formatOutput(flags, page, formatTimeline));
  if (page.next !== null)
    console.err('These are only the latest events. For earlier ones, set --to or raise --limit.\n');
  const isAboutPast = flags.isSet('from') || flags.isSet('to') || page.events.length === 0;
  if (isAboutPast) reportStart(page, console);
  return 0;
};

/** Formats the events oldest first, like a log. The API returns them newest first. */
export function formatTimeline({ events }: TimelinePage): string {
  return events.length === 0 ? 'No events.\n' : formatEvents(events.toReversed());
}

/** Formats events as a table, in the given order. Each ends with its receiver, group labels, and message ID. */
export function formatEvents(events: readonly TimelineEvent[]): string {
  return formatTitledTable([['TIME', 'KIND', 'EVENT'], ...events.map(toRow)]);
}

function formatLine(event: TimelineEvent): string {
  const [time, kind, text] = stripControlCharacters(toRow(event));
  return `${time}  ${kind.padEnd('acknowledgement'.length)}  ${text.replaceAll('\n', ' ')}`;
}

function toRow(event: TimelineEvent): [time: string, kind: string, text: string] {
  const { at, kind, message, receiver = '', groupKey = '' } = event;
  // A group key starts with the matchers of its route, which say less than the receiver does.
  const groupLabels = groupKey.replace(/^.*?\}:(?=\{)/, '');
  const context = [receiver, groupLabels].filter((part) => part !== '{}' && !message.includes(part));
  const messageId = getMessageId(event);
  if (messageId !== null) context.push(`message ID ${messageId}`);
  return [formatEventTime(at), kind, [message, ...context].join('  ')];
}
