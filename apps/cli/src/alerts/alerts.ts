import type { Labels } from '@tocsin/api/labels';
import { ascending } from '@tocsin/common/order';
import { NO_DATA } from '@tocsin/labels/alert';
import { formatLabelSet, readAlertName } from '@tocsin/labels/label-set';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import { getSeverityRank } from '@tocsin/labels/severity';
import { callNotifier, callServer } from '../client/call-api';
import { parseLabelArguments, parseMatcherArguments, parsePairs } from '../command-line/arguments';
import type { RunCommand } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput, formatTable, formatUtcTime } from '../command-line/text-output';
import { readTimeParameter } from '../command-line/time-flags';

/** Runs `tocsin alert add`, which works like `amtool alert add`. */
export const addAlert: RunCommand = async (flags, args, console) => {
  const alert = parseAlertArguments(flags, args);
  await callServer(flags, { method: 'POST', path: '/api/v2/alerts', body: [alert] });
  console.out(`Posted the alert ${formatLabelSet(alert.labels)}\n`);
  return 0;
};

/** Builds an alert for `POST /api/v2/alerts` from the command line. Throws a `UsageError` for invalid arguments. */
export function parseAlertArguments(flags: FlagValues, args: readonly string[]) {
  const nowMs = Date.now();
  const startsAt = readTimeParameter(flags, 'start', { ms: nowMs, side: 'before' });
  const endsAt = readTimeParameter(flags, 'end', { ms: nowMs, side: 'after' });
  const generatorURL = flags.text('generator-url');
  return {
    labels: parseLabelArguments(args),
    annotations: parsePairs(flags.texts('annotation'), 'annotations'),
    ...(startsAt !== undefined && { startsAt }),
    ...(endsAt !== undefined && { endsAt }),
    ...(generatorURL !== '' && { generatorURL }),
  };
}

/** The fields of an API v2 alert that the commands read. */
export interface ListedAlert {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  /** RFC 3339. */
  readonly startsAt: string;
  readonly generatorURL?: string;
  readonly status: { readonly state: string };
}

const STATES = ['active', 'silenced', 'inhibited'] as const;

/** Runs `tocsin alert query`, which works like `amtool alert query`. */
export const queryAlerts: RunCommand = async (flags, args, console) => {
  const isAnyChosen = STATES.some((state) => flags.isOn(state));
  const query = new URLSearchParams();
  for (const state of STATES) query.set(state, String(isAnyChosen ? flags.isOn(state) : state === 'active'));
  if (flags.isSet('receiver')) query.set('receiver', flags.text('receiver'));
  for (const matcher of parseMatcherArguments(args)) query.append('filter', formatMatcher(matcher));
  const alerts = await callNotifier<ListedAlert[]>(flags, { path: `/api/v2/alerts?${query}` });
  alerts.sort(ascending(({ startsAt }) => Date.parse(startsAt)));
  console.out(formatOutput(flags, alerts, alertTable));
  return 0;
};

/** Formats alerts with amtool's columns, the most severe first. */
function alertTable(alerts: readonly ListedAlert[]): string {
  const sorted = alerts.toSorted(ascending(getSeverityRank));
  const rows = sorted.map(({ labels, annotations, startsAt, status }) => [
    readAlertName(labels),
    formatUtcTime(startsAt),
    annotations['summary'] ?? '',
    annotations[NO_DATA] === undefined ? status.state : `${status.state} (no data: ${annotations[NO_DATA]})`,
  ]);
  return formatTable([['Alertname', 'Starts At', 'Summary', 'State'], ...rows]);
}
