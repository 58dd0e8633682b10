import type { AlertStates } from '@tocsin/api/acknowledgements';
import { ascending } from '@tocsin/common/order';
import { joinNonEmpty } from '@tocsin/common/text';
import { NO_DATA } from '@tocsin/labels/alert';
import { type AlertWithState, compareUrgency, createStateLookup, type ListedAlert } from '@tocsin/labels/alert-urgency';
import { labelValue, readAlertName } from '@tocsin/labels/label-set';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import { getAlertTarget } from '@tocsin/labels/naming/alert-target';
import { callNotifier, listFromNotifier } from '../client/call-api';
import { parseMatcherArguments } from '../command-line/arguments';
import { type RunCommand, UsageError } from '../command-line/command';
import { formatAge } from '../command-line/local-time';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput, formatTitledTable, stripControlCharacters } from '../command-line/text-output';

const STATES = ['active', 'silenced', 'inhibited'] as const;

const NO_STATES: AlertStates = { acknowledged: [], muted: [] };

/** Runs `tocsin alert list`, which has the flags and the JSON of `amtool alert query`. */
export const listAlerts: RunCommand = async (flags, args, console) => {
  const isAnyChosen = STATES.some((state) => flags.isOn(state));
  const query = new URLSearchParams();
  for (const state of STATES) query.set(state, String(isAnyChosen ? flags.isOn(state) : state === 'active'));
  if (flags.isSet('receiver')) query.set('receiver', flags.text('receiver'));
  for (const matcher of parseMatcherArguments(args)) query.append('filter', formatMatcher(matcher));
  const alerts = await listFromNotifier<ListedAlert>(flags, `/api/v2/alerts?${query}`);
  alerts.sort(ascending(({ startsAt }) => Date.parse(startsAt)));
  const addState = createStateLookup(flags.text('output') === 'json' ? NO_STATES : await fetchStates(flags));
  const toText = (printable: readonly ListedAlert[]): string => {
    if (printable.length > 0) return formatAlerts(printable.map(addState), Date.now(), console.width);
    return isAnyChosen ? 'No alerts found.\n' : 'No active alerts found. To see others, add --silenced --inhibited.\n';
  };
  console.out(formatOutput(flags, alerts, toText));
  return 0;
};

/** Returns no states if the server can't tell them, as with Alertmanager. Its alerts are then simply firing. */
async function fetchStates(flags: FlagValues): Promise<AlertStates> {
  try {
    const path = '/api/tocsin/v1/groups/alert-states';
    return stripControlCharacters(await callNotifier<AlertStates>(flags, { path, expectedField: 'acknowledged' }));
  } catch (error) {
    if (error instanceof UsageError) return NO_STATES;
    throw error;
  }
}

const COLLATOR = new Intl.Collator('en', { numeric: true });

/** Formats alerts as a table, the most urgent first, and then by name and target. */
function formatAlerts(alerts: readonly AlertWithState[], nowMs: number, width: number | undefined): string {
  const named = nameAlerts(alerts).sort(
    (a, b) =>
      compareUrgency(a.alert, b.alert) || COLLATOR.compare(a.name, b.name) || COLLATOR.compare(a.target, b.target),
  );
  const rows = named.map(({ alert, name, target }) => [
    labelValue(alert.labels, 'severity') ?? '-',
    name || '-',
    target || '-',
    describeState(alert),
    formatAge(alert.startsAt, nowMs),
    describeProblem(alert),
  ]);
  return formatTitledTable([['SEVERITY', 'ALERT', 'TARGET', 'STATE', 'AGE', 'SUMMARY'], ...rows], { width });
}

/** Returns each alert's name and target. If alerts would look the same, the target includes the labels that differ. */
function nameAlerts(alerts: readonly AlertWithState[]): { alert: AlertWithState; name: string; target: string }[] {
  const alertsByAppearance = Map.groupBy(alerts, ({ labels, annotations }) =>
    JSON.stringify([labelValue(labels, 'severity'), readAlertName(labels), getAlertTarget({ labels, annotations })]),
  );
  return [...alertsByAppearance.values()].flatMap((similar) => {
    const first = similar[0]?.labels ?? {};
    const shared = new Set(
      Object.keys(first).filter((name) => similar.every(({ labels }) => labels[name] === first[name])),
    );
    return similar.map((alert) => {
      const own = Object.entries(alert.labels).filter(([name]) => !shared.has(name));
      const parts = [getAlertTarget(alert), ...own.map(([name, value]) => `${name}=${value}`)];
      return { alert, name: readAlertName(alert.labels), target: joinNonEmpty(parts, ' ') };
    });
  });
}

function describeState({ state, acknowledgement, annotations }: AlertWithState): string {
  const text = acknowledgement?.by ? `${state} by ${acknowledgement.by}` : state;
  return annotations[NO_DATA] === undefined ? text : `${text} (no data)`;
}

function describeProblem({ annotations: { summary = '', [NO_DATA]: noData } }: AlertWithState): string {
  return noData === undefined ? summary : joinNonEmpty([summary, `(no data: ${noData})`], ' ');
}
