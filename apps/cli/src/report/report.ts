import type { Report } from '@tocsin/api/report';
import { machineClock } from '@tocsin/common/time/clock';
import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { toIanaName } from '@tocsin/go/time/zone';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import { callNotifier } from '../client/call-api';
import { parseMatcherArguments } from '../command-line/arguments';
import type { RunCommand } from '../command-line/command';
import { showSpinner } from '../command-line/progress-bar';
import { formatOutput } from '../command-line/text-output';
import { readPeriod, readZone } from '../command-line/time-flags';
import { formatReport, formatReportMarkdown } from './report-text';

/** Runs `tocsin report`, which shows who was paged how often, and by which alerts. */
export const report: RunCommand = async (flags, args, console) => {
  const nowMs = machineClock.nowMs();
  const zone = readZone(flags);
  const { fromMs, toMs } = readPeriod(flags, nowMs, zone);
  const matchers = parseMatcherArguments(args);
  // Durations are sent as they are, so that they count from the notifier's clock.
  const toParameter = (name: string, ms: number): string =>
    parsePrometheusDuration(flags.text(name)).ok ? flags.text(name) : formatRfc3339Millis(ms);
  const period = { from: toParameter('from', fromMs), to: toParameter('to', toMs) };
  const query = new URLSearchParams({ ...period, location: toIanaName(zone) });
  if (matchers.length > 0) query.set('filter', formatMatchers(matchers));
  const path = `/api/tocsin/v1/report?${query}`;
  const reading = callNotifier<Report>(flags, { path, expectedField: 'people' });
  const result = await showSpinner(process.stderr, 'Reading the history', reading);
  const format = flags.text('output') === 'markdown' ? formatReportMarkdown : formatReport;
  console.out(formatOutput(flags, result, (shown) => format(shown, { zone, endsNow: toMs >= nowMs })));
  return 0;
};
