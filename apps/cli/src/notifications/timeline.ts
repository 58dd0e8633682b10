import { type TimelineEvent, type TimelinePage } from '@tocsin/api/timeline';
import { callNotifier } from '../client/call-api';
import { type RunCommand } from '../command-line/command';
import { formatOutput } from '../command-line/text-output';

const FILTERS = ['fingerprint', 'group', 'receiver', 'integration', 'kind', 'from', 'to', 'limit'];

/** Runs `tocsin timeline`, which prints the notifier's event history. */
export const timeline: RunCommand = async (flags, _args, console) => {
  const query = new URLSearchParams();
  for (const name of FILTERS) if (flags.text(name) !== '') query.set(name, flags.text(name));
  const path = `/api/tocsin/v1/timeline?${query.toString()}`;
  console.out(formatOutput(flags, await callNotifier<TimelinePage>(flags, { method: 'GET', path }), formatTimeline));
  return 0;
};

/** Formats the events oldest first, like a log. The API returns them newest first. */
export function formatTimeline({ events }: TimelinePage): string {
  if (events.length === 0) return 'no events\n';
  return [...events].reverse().map(formatEventLine).join('');
}

/** Formats an event as one line, with its time, kind, message, receiver, and group key. */
export function formatEventLine({ at, kind, message, receiver, groupKey }: TimelineEvent): string {
  const context = [receiver, groupKey].filter((part) => part !== undefined && !message.includes(part));
  return `${[at, kind.padEnd(15), message, ...context].join('  ')}\n`;
}
