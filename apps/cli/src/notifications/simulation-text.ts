import type { SimulatedAlert, SimulatedNotification, Simulation } from '@tocsin/api/explanation';
import { describeIntegration } from '@tocsin/api/timeline';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { TextMap } from '@tocsin/go/maps';
import { NO_DATA } from '@tocsin/labels/alert';
import { formatLabelSet, type Labels, labelValue, readAlertName } from '@tocsin/labels/label-set';
import { formatEventTime } from '../command-line/local-time';
import { formatTable, stripControlCharacters, toLines } from '../command-line/text-output';
import { formatEvents } from './timeline';

/** The most alert names, and the most alerts per name, that an output line lists before it says "and 3 more". */
const MAX_LISTED = 5;

const NOTIFICATION_TYPES = { call: 'page', quiet: 'update' } as const;

/** The text printed before a notification's firing alerts, keyed by why it was sent. The default is `firing`. */
const FIRING_STATES: TextMap = {
  'new alerts added': 'firing, with new alerts',
  'some alerts resolved': 'still firing',
  'repeat interval elapsed': 'still firing',
  acknowledged: 'acknowledged',
  'not acknowledged': 'not acknowledged',
};

/** The options for printing a simulation as text. */
interface SimulationFormat {
  /** The labels of all alerts of the scenario, including those that no notification contains. */
  readonly labelSets: readonly Labels[];
  /** Whether lines start with the date and time. If false, they only have the time since the start. */
  readonly showsClock: boolean;
}

/** Returns one line for each notification, such as `+30s  alice by ntfy  page  firing: DiskFull (db1, db2)`. */
export function formatSimulation(simulation: Simulation, { labelSets, showsClock }: SimulationFormat): string {
  const { notifications } = simulation;
  if (notifications.length === 0) return 'No notifications.\n';
  const startMs = Date.parse(simulation.start);
  const varyingByAlertname = findVaryingLabels(labelSets);
  const hasPages = notifications.some(({ loudness }) => loudness !== undefined);
  const rows = notifications.map((notification) => {
    const { at, integration, loudness } = notification;
    const row = showsClock ? [formatEventTime(at)] : [];
    row.push(formatSinceStart(at, startMs), describeIntegration(integration));
    if (hasPages) row.push(loudness === undefined ? '' : NOTIFICATION_TYPES[loudness]);
    row.push(describeContent(notification, varyingByAlertname));
    return row;
  });
  return formatTable(rows);
}

/** Returns each notification with its reason, group key, and alerts, followed by the timeline. */
export function formatVerboseSimulation({ start, end, notifications, events }: Simulation): string {
  const startMs = Date.parse(start);
  const lines = [
    `From ${formatEventTime(start)} to ${formatEventTime(end)}`,
    '',
    notifications.length === 0 ? 'No notifications.' : 'Notifications',
    ...notifications.flatMap((notification) => listNotificationDetails(notification, startMs)),
    '',
    'Timeline',
  ];
  return `${toLines(lines)}${formatEvents(events)}`;
}

function listNotificationDetails(notification: SimulatedNotification, startMs: number): string[] {
  const { at, integration, status, reason, loudness, groupKey, alerts } = notification;
  const type = loudness === undefined ? '' : `${NOTIFICATION_TYPES[loudness]}, `;
  const time = `${formatEventTime(at)}  ${formatSinceStart(at, startMs)}`;
  return [
    `  ${time}  ${integration}  ${type}${status}: ${reason}`,
    `    group     ${groupKey}`,
    ...alerts.map((alert) => `    ${alert.status.padEnd(8)}  ${formatLabelSet(alert.labels)}  ${alert.fingerprint}`),
  ];
}

function formatSinceStart(at: string, startMs: number): string {
  return `+${formatPrometheusDuration(Date.parse(at) - startMs)}`;
}

/** For each alert name, the sorted names of the labels that tell its alerts apart. */
type VaryingLabels = ReadonlyMap<string, readonly string[]>;

function findVaryingLabels(labelSets: readonly Labels[]): VaryingLabels {
  const varyingByAlertname = new Map<string, string[]>();
  for (const [alertname, sets] of Map.groupBy(stripControlCharacters(labelSets), readAlertName)) {
    const names = new Set(sets.flatMap((labels) => Object.keys(labels)));
    const varying = [...names].filter((name) => new Set(sets.map((labels) => labelValue(labels, name))).size > 1);
    varyingByAlertname.set(alertname, varying.sort());
  }
  return varyingByAlertname;
}

/** Returns the alerts by state, such as `still firing: DiskFull (db1); resolved: DiskFull (db2)`. */
function describeContent({ reason, alerts }: SimulatedNotification, varying: VaryingLabels): string {
  const alertsByState = Map.groupBy(alerts, (alert) => describeState(alert, reason));
  return Array.from(alertsByState, ([state, members]) => `${state}: ${listAlerts(members, varying)}`).join('; ');
}

function describeState({ status, annotations }: SimulatedAlert, reason: string): string {
  if (status === 'firing') return FIRING_STATES[reason] ?? 'firing';
  // With `on_muted: close`, the receiver is told "resolved" although the alert still fires.
  if (reason.startsWith('muted by ')) return `closed, ${reason}`;
  return labelValue(annotations, NO_DATA) === undefined ? 'resolved' : 'timed out with no data';
}

function listAlerts(alerts: readonly SimulatedAlert[], varyingByAlertname: VaryingLabels): string {
  const labelSets = alerts.map(({ labels }) => labels);
  const items = Array.from(Map.groupBy(labelSets, readAlertName), ([alertname, sets]) => {
    if (alertname === '') return joinFirst(sets.map(formatLabelSet));
    const varying = varyingByAlertname.get(alertname) ?? [];
    if (varying.length === 0) return alertname;
    const values = sets.map((labels) => varying.map((name) => labelValue(labels, name) ?? `no ${name}`).join(' '));
    return `${alertname} (${joinFirst(values)})`;
  });
  return joinFirst(items);
}

function joinFirst(items: readonly string[]): string {
  const sorted = items.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const listed = sorted.slice(0, MAX_LISTED).join(', ');
  return items.length > MAX_LISTED ? `${listed}, and ${items.length - MAX_LISTED} more` : listed;
}
