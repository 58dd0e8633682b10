import type { HistoryRow } from '@tocsin/api/timeline';
import type { Labels } from '@tocsin/labels/label-set';
import { labelOf } from '../live/alert-properties';
import { inputMs, inputText, type Zone } from '../time/format-time';

type Labelled = { readonly labels: Labels };

/** They say where a series comes from, not what it is about. */
const TECHNICAL = new Set(['job', 'instance', 'container', 'endpoint', 'service', 'uid', 'prometheus', 'severity']);

/** Names of the labels in which the alerts differ, the most telling first. Without `alertname`. */
export function differingNames(alerts: readonly Labelled[]): string[] {
  const names = new Set(alerts.flatMap(({ labels }) => Object.keys(labels)).filter((name) => name !== 'alertname'));
  const weighed = Array.from(names, (name) => {
    const others = new Set(alerts.map(({ labels }) => labelOf(labels, name))).size - 1;
    return { name, weight: TECHNICAL.has(name) ? others / 3 : others };
  });
  return weighed.sort((a, b) => b.weight - a.weight).flatMap(({ name, weight }) => (weight > 0 ? name : []));
}

/** `web-api, web-cache and 4 more`. `names`: those that differ in the whole list, for a row with one alert. */
export function affectedText({ alerts, total, place }: HistoryRow, names: readonly string[]): string {
  const valuesOf = (name: string) => [...new Set(alerts.map(({ labels }) => labelOf(labels, name)))].filter(Boolean);
  const candidates = [...differingNames(alerts), ...names].filter((name) => name !== 'severity').map(valuesOf);
  const values = candidates.find(([first]) => first !== undefined && first !== place) ?? [];
  return values.slice(0, 2).join(', ') + (total > 2 ? ` and ${total - Math.min(2, values.length)} more` : '');
}

export const HOUR_MS = 3_600_000;

/** From 18:00 yesterday until 08:00 today. */
export function lastNight(nowMs: number, zone: Zone): { fromMs: number; toMs: number } {
  const today = inputText(nowMs, zone).slice(0, 10);
  const yesterday = inputText(Date.parse(today) - 24 * HOUR_MS, 'utc').slice(0, 10);
  return { fromMs: inputMs(`${yesterday}T18:00`, zone)!, toMs: inputMs(`${today}T08:00`, zone)! };
}
