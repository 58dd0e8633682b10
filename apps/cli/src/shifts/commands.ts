import { notifierFlags } from '../client/client-flags';
import type { Command } from '../command-line/command';
import { singleSection, text, texts } from '../command-line/flag';
import { outputFlag } from '../command-line/text-output';
import { LOCAL_CONFIG_FLAGS, localConfigFlag } from '../options/local-config';

/** The commands that show, change, and check schedules. */
export const SHIFT_COMMANDS: readonly Command[] = [
  {
    name: 'oncall',
    aliases: ['oncall list'],
    args: '[SCHEDULE]',
    summary: 'Shows who is on call, or the shifts of a schedule.',
    details: "A date is in the schedule's time zone, and a time of day without a date is in yours.",
    sections: singleSection(
      text('from', 'TIME', 'List the shifts from this time on. Past shifts are kept for 400 days. Default: now.'),
      text('until', 'TIME', 'List the shifts up to this time. Default: four weeks from now.'),
      outputFlag('table'),
      ...notifierFlags(),
    ),
    load: async () => (await import('./on-call')).showOnCall,
  },
  {
    name: 'override add',
    args: '[SCHEDULE]',
    summary: 'Puts someone on call without editing the on-call file.',
    details:
      "Prints the shifts that change. Without SCHEDULE, the override applies to all schedules and needs --instead-of. Times are in the schedule's time zone, or in yours if you name no schedule.",
    sections: singleSection(
      text('person', 'NAME', 'Who goes on call. Required.'),
      text('instead-of', 'NAME', 'Apply the override only while this person would be on call.'),
      text('from', 'TIME', 'When the override starts. Default: now.'),
      text('until', 'TIME', 'When the override ends, or a duration such as 12h. Default: when the shift ends.'),
      text('note', 'TEXT', 'A note that is shown with the override.'),
      text('by', 'NAME', 'Who adds the override. Default: your user name.'),
      outputFlag(),
      ...notifierFlags(),
    ),
    load: async () => (await import('./overrides')).addOverride,
  },
  {
    name: 'override list',
    aliases: ['override', 'override query'],
    summary: 'Lists the live overrides that have not ended.',
    sections: singleSection(outputFlag('table'), ...notifierFlags()),
    load: async () => (await import('./overrides')).queryOverrides,
  },
  {
    name: 'override expire',
    args: 'ID…',
    summary: 'Ends live overrides now.',
    details: 'Prints the shifts that change back.',
    sections: singleSection(
      text('by', 'NAME', 'Who expires the overrides. Default: your user name.'),
      ...notifierFlags(),
    ),
    load: async () => (await import('./overrides')).expireOverrides,
  },
  {
    name: 'check schedule',
    args: 'SCHEDULE FILE',
    summary: 'Compares a schedule with an iCalendar export from another pager.',
    details:
      "Compares to the minute, from now until the calendar's last event, for at most a year. Works without a server, and exits with 1 if there is a difference.",
    sections: singleSection(
      localConfigFlag('The alertmanager.yml that belongs to the on-call file. Required.'),
      ...LOCAL_CONFIG_FLAGS,
      texts('person', 'TEXT=NAME', 'Events with this text in their summary or attendees belong to this person.'),
      outputFlag(),
    ),
    load: async () => (await import('./check-schedule')).checkSchedule,
  },
];
