import { type RemoteStore } from '@tocsin/remote-write/testing/remote-store';
import { type AlertSink, type PostedAlert } from './alert-sink';
import { type GroupCase, findGroup, GROUPS, getHeartbeatMetric } from './rule-groups';

/** Samples of each series, or messages about each alert, in order of time. */
export type Histories = ReadonlyMap<string, readonly string[]>;

const STALE = '7ff0000000000002';

/** The compared part of the records. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
  /** Evaluations that one of them missed on a busy machine. Their consequences are not compared. */
  readonly missed: readonly Missed[];
}

export interface Missed {
  readonly group: GroupCase;
  readonly atMs: number;
}

/** Evaluation times of a group received so far, epoch ms. */
function evaluationTimesOf(store: RemoteStore, group: GroupCase): number[] {
  const beats = [...store.series].find(([series]) => series.includes(`"${getHeartbeatMetric(group)}"`))?.[1] ?? [];
  return beats.map(({ atMs }) => atMs);
}

/** Returns whether the samples of all groups up to this time have arrived. */
export function hasReached(store: RemoteStore, atMs: number): boolean {
  return GROUPS.every((group) => (evaluationTimesOf(store, group).at(-1) ?? 0) >= atMs);
}

/** Returns the evaluation times at which a group wrote nothing. */
export function missedEvaluations(store: RemoteStore, { fromMs, toMs }: Omit<Span, 'missed'>): Missed[] {
  return GROUPS.flatMap((group) => {
    const times = evaluationTimesOf(store, group);
    const seen = new Set(times);
    const missed: Missed[] = [];
    for (let atMs = times[0] ?? fromMs; atMs <= toMs; atMs += group.intervalMs) {
      if (atMs >= fromMs && !seen.has(atMs)) missed.push({ group, atMs });
    }
    return missed;
  });
}

/** Returns the samples of each series, as `time value`. */
export function seriesHistories(store: RemoteStore, { fromMs, toMs, missed }: Span): Histories {
  const histories = new Map<string, string[]>();
  for (const [series, samples] of store.series) {
    const name = /alertname="([^"]*)"/.exec(series)?.[1] ?? /__name__="([^"]*)"/.exec(series)?.[1] ?? '';
    const disturbed = missed.filter(({ group }) => group === findGroup(name));
    const seen = samples
      .filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)
      .filter((one) => !disturbed.some(({ group, atMs }) => one.atMs >= atMs && one.atMs <= atMs + group.memoryMs))
      .map(({ atMs, value, bits }) => `${timeOf(atMs)} ${bits === STALE ? 'ends' : value}`);
    if (seen.length > 0) histories.set(series, seen);
  }
  return histories;
}

/** Returns the messages about each alert, with the sender's address removed from `generatorURL`. */
export function alertHistories(sink: AlertSink, { fromMs, toMs, missed }: Span): Histories {
  const histories = new Map<string, string[]>();
  for (const alert of sink.alerts) {
    const [startsAtMs, endsAtMs] = [Date.parse(alert.startsAt), Date.parse(alert.endsAt)];
    // Messages have no time of sending, but `endsAt` is a fixed time after it.
    if (startsAtMs < fromMs || endsAtMs > toMs) continue;
    // A missed evaluation changes the times of all later messages about the alert.
    const isDisturbed = missed.some(({ group, atMs }) => {
      return (
        group === findGroup(alert.labels['alertname'] ?? '') && startsAtMs <= atMs + group.memoryMs && endsAtMs >= atMs
      );
    });
    if (isDisturbed) continue;
    const name = JSON.stringify(sorted(alert.labels));
    const messages = histories.get(name) ?? [];
    messages.push(textOf(alert));
    histories.set(name, messages);
  }
  return histories;
}

function textOf({ annotations = {}, startsAt, endsAt, generatorURL }: PostedAlert): string {
  const link = generatorURL.slice(generatorURL.indexOf('/graph'));
  return [timeOf(Date.parse(startsAt)), timeOf(Date.parse(endsAt)), JSON.stringify(sorted(annotations)), link].join(
    ' ',
  );
}

/** Whether Tocsin sent a message of Prometheus again with a later end. While a rule fails, Tocsin keeps sending its
 *  firing alerts, and Prometheus sends none. The rule `Twice` sometimes fails. */
export function isRepeatedWhileFailing(alert: string, message: string, theirs: readonly string[]): boolean {
  const withoutEnd = (text: string): string => text.replace(/ \S+/, '');
  return alert.includes('"Twice"') && theirs.some((known) => withoutEnd(known) === withoutEnd(message));
}

/** Differences between two records, one line each. */
export function differences(
  expected: Histories,
  actual: Histories,
  isIntended: (name: string, line: string, theirs: readonly string[]) => boolean = () => false,
): string[] {
  const names = [...new Set([...expected.keys(), ...actual.keys()])].sort();
  return names.flatMap((name) => {
    const theirs = expected.get(name) ?? [];
    const ours = actual.get(name) ?? [];
    const missing = without(theirs, ours);
    const surplus = without(ours, theirs).filter((line) => !isIntended(name, line, theirs));
    if (missing.length === 0 && surplus.length === 0) return [];
    const shown = (lines: readonly string[]): string => `${lines.length}: ${lines.slice(0, 3).join(' | ')}`;
    return [`${name}\n    only Prometheus ${shown(missing)}\n    only Tocsin ${shown(surplus)}`];
  });
}

function without(lines: readonly string[], others: readonly string[]): string[] {
  const known = new Set(others);
  return lines.filter((line) => !known.has(line));
}

function sorted(map: Record<string, string>): [string, string][] {
  return Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1));
}

function timeOf(ms: number): string {
  return new Date(ms).toISOString().slice(11, 23);
}
