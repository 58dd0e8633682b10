import type { Report } from '@tocsin/api/report';
import { machineClock } from '@tocsin/common/time/clock';
import { toIanaName } from '@tocsin/go/time/zone';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import { callNotifier } from '../client/call-api';
import { parseMatcherArguments } from '../command-line/arguments';
import type { RunCommand } from '../command-line/command';
import { readPeriod, readZone } from '../command-line/period';
import { formatOutput } from '../command-line/text-output';
import { formatReport, formatReportMarkdown } from './report-text';

/** Runs `tocsin report`, which shows who was paged how often, and by which alerts. */
export const report: RunCommand = async (flags, args, console) => {
  const nowMs = machineClock.nowMs();
  const { toMs } = readPeriod(flags, nowMs);
  const zone = readZone(flags);
  const matchers = parseMatcherArguments(args);
  // Durations are sent as they are, so that they count from the notifier's clock.
  const query = new URLSearchParams({ from: flags.text('from'), to: flags.text('to'), location: toIanaName(zone) });
  if (matchers.length > 0) query.set('filter', formatMatchers(matchers));
  const path = `/api/tocsin/v1/report?${query.toString()}`;
  const result = await callNotifier<Report>(flags, { method: 'GET', path });
  const format = flags.text('output') === 'markdown' ? formatReportMarkdown : formatReport;
  console.out(formatOutput(flags, result, (shown) => format(shown, { zone, endsNow: toMs >= nowMs })));
  return 0;
};
