import { addCount } from '@tocsin/common/collections';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type AlertWithState, compareUrgency, isSuppressed } from '@tocsin/labels/alert-urgency';
import { readAlertName } from '@tocsin/labels/label-set';
import { getSeverity, getSeverityRank } from '@tocsin/labels/severity';
import { describeRest, type ToolResult } from './encode-result';
import { TopList } from './top-list';

/** Alerts with further names are still listed and count toward the totals, but aren't counted by name. */
const MAX_COUNTED_NAMES = 10_000;
const MAX_LISTED_NAMES = 30;

interface Candidate {
  readonly alert: AlertWithState;
  /** How many earlier alerts had the same name, severity, and state. */
  readonly repeats: number;
}

interface NameTally {
  total: number;
  topSeverityRank: number;
  readonly countsBySeverityAndState: Map<string, number>;
}

/** Counts any number of alerts in bounded memory, and keeps the most important ones. */
export class AlertDigest {
  private readonly listed: TopList<Candidate>;
  private readonly talliesByName = new Map<string, NameTally>();
  private readonly countsBySeverity = new Map<string, number>();
  private readonly countsByState = new Map<string, number>();

  constructor(limit: number) {
    this.listed = new TopList(limit, compareImportance);
  }

  add(alert: AlertWithState): void {
    const name = readAlertName(alert.labels);
    const severity = getSeverity(alert.labels);
    const tally: NameTally = this.talliesByName.get(name) ?? {
      total: 0,
      topSeverityRank: Infinity,
      countsBySeverityAndState: new Map(),
    };
    if (this.talliesByName.size < MAX_COUNTED_NAMES) this.talliesByName.set(name, tally);
    const key = `${severity} ${alert.state}`;
    this.listed.add({ alert, repeats: tally.countsBySeverityAndState.get(key) ?? 0 });
    tally.total++;
    tally.topSeverityRank = Math.min(tally.topSeverityRank, getSeverityRank(alert));
    addCount(tally.countsBySeverityAndState, key);
    addCount(this.countsBySeverity, severity);
    addCount(this.countsByState, alert.state);
  }

  /** Returns the result of `list_alerts`. Names are ordered by their most severe alert, and then by count. */
  toResult(): ToolResult {
    const { items, total } = this.listed;
    const names = [...this.talliesByName]
      .sort(([, a], [, b]) => a.topSeverityRank - b.topSeverityRank || b.total - a.total)
      .slice(0, MAX_LISTED_NAMES);
    return {
      leftOut: [
        ...describeRest('alerts', items.length, total),
        ...describeRest('byName', names.length, this.talliesByName.size),
      ],
      total,
      bySeverity: Object.fromEntries(this.countsBySeverity),
      byState: Object.fromEntries(this.countsByState),
      byName: Object.fromEntries(names.map(([name, tally]) => [name, tally.total])),
      alerts: items.map(({ alert }) => toAlertJson(alert)),
    };
  }
}

/** Within one severity, the names take turns, so that a flood of one alert can't push another off the list. */
function compareImportance(a: Candidate, b: Candidate): number {
  const arePeers =
    isSuppressed(a.alert) === isSuppressed(b.alert) && getSeverityRank(a.alert) === getSeverityRank(b.alert);
  return arePeers && a.repeats !== b.repeats ? a.repeats - b.repeats : compareUrgency(a.alert, b.alert);
}

function toAlertJson({ labels, annotations, startsAt, state, acknowledgement }: AlertWithState): object {
  const alert = { labels, annotations, startsAt, state };
  if (acknowledgement === undefined) return alert;
  const { by, note, at, until } = acknowledgement;
  const times = { at: formatRfc3339Millis(at), until: until && formatRfc3339Millis(until) };
  return { ...alert, acknowledgement: { by, note, ...times } };
}
