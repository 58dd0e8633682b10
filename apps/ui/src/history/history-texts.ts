import type { HistoryRow } from '@tocsin/api/timeline';
import type { Labels } from '@tocsin/labels/label-set';
import { labelOf } from '../live/alert-properties';
import { inputMs, inputText, type Zone } from '../time/format-time';

type Labelled = { readonly labels: Labels };

/** They say where an alert comes from or goes to, not what it is about. */
const TECHNICAL = /^(job|instance|container|endpoint|service|uid|prometheus|severity|cluster|team|env)$/;

/** What Kubernetes appends to the name of a deployment. */
const POD_SUFFIX = /-[a-z\d]{8,10}-[b-df-hj-np-tv-z\d]{5}$/;

/** The fewest labels that, with `alertname`, tell the alerts apart. The most telling one first. */
export function tellingNames(alerts: readonly Labelled[]): string[] {
  const countOf = (...names: string[]): number =>
    new Set(alerts.map(({ labels }) => ['alertname', ...names].map((name) => labelOf(labels, name)).join('\0'))).size;
  const names = [...new Set(alerts.flatMap(({ labels }) => Object.keys(labels)))];
  const telling: string[] = [];
  for (const name of ranked(names, countOf)) if (countOf(...telling, name) > countOf(...telling)) telling.push(name);
  return telling;
}

/** `web-api, web-cache and 4 more`. Of a single alert: the value that the fewest other rows have. */
export function affectedText({ alerts, total, place }: HistoryRow, rows: readonly HistoryRow[]): string {
  const { labels } = alerts[0]!;
  const own = Object.keys(labels).filter(
    (name) => !/^(alertname|severity|cluster|team|env)$/.test(name) && labels[name] !== place,
  );
  const rarity = (name: string): number => -rows.filter((row) => row.alerts[0]!.labels[name] === labels[name]).length;
  const [name = ''] = total > 1 ? tellingNames(alerts) : ranked(own, rarity);
  const all = alerts.map((alert) => labelOf(alert.labels, name).replace(POD_SUFFIX, ''));
  const values = [...new Set(all)].filter(Boolean).slice(0, 2);
  const more = total - all.filter((value) => values.includes(value)).length;
  return values.join(', ') + (total > 1 && more > 0 ? ` and ${more} more` : '');
}

function ranked(names: readonly string[], scoreOf: (name: string) => number): string[] {
  return names.toSorted((a, b) => Number(TECHNICAL.test(a)) - Number(TECHNICAL.test(b)) || scoreOf(b) - scoreOf(a));
}

export const HOUR_MS = 3_600_000;

/** From 18:00 yesterday until 08:00 today. */
export function lastNight(nowMs: number, zone: Zone): { fromMs: number; toMs: number } {
  const today = inputText(nowMs, zone).slice(0, 10);
  const yesterday = inputText(Date.parse(today) - 24 * HOUR_MS, 'utc').slice(0, 10);
  return { fromMs: inputMs(`${yesterday}T18:00`, zone)!, toMs: inputMs(`${today}T08:00`, zone)! };
}
