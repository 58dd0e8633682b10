import { MINUTE_MS } from '@tocsin/common/time/units';
import { type Labels, formatLabelSet } from '@tocsin/labels/label-set';
import type { RuleSample } from '@tocsin/promql-engine/metrics-store';

/**
 * The 24 hours that the demo simulates, as defined and documented in `examples/demo/day.yml`. All times are in minutes
 * before the start of the demo.
 */
export interface Day {
  readonly targets: readonly Target[];
  readonly actions: readonly Action[];
  readonly pastWeeks: readonly PastAlert[];
}

/** An alert of the weeks before the day, with each time that it fired. */
export interface PastAlert {
  readonly labels: Labels;
  readonly fired: readonly [daysAgo: number, hour: number, minutes: number, by?: string, afterMinutes?: number][];
}

interface Target {
  readonly job: string;
  readonly instance: string;
  readonly labels?: Labels;
  readonly downSince?: number;
  readonly series: readonly Series[];
}

interface Series {
  readonly name: string;
  readonly labels: Labels;
  readonly each?: Readonly<Record<string, readonly string[]>>;
  readonly values: Readonly<Record<number, number>>;
  readonly noise?: number;
}

/** A simulated user action in the demo: an acknowledgement, or a silence if `hours` is set. */
export interface Action {
  readonly at: number;
  readonly by: string;
  readonly alertname: string;
  readonly note: string;
  readonly hours?: number;
  /** Makes the silence recurring, on this cron schedule in UTC. */
  readonly repeat?: string;
}

export const DAY_MINUTES = 24 * 60;

/** Returns a target's scrape response at `ago` minutes before the start. Null if the target is down then. */
export function renderScrapeResponse({ series, downSince = -Infinity }: Target, ago: number): string | null {
  if (ago <= downSince) return null;
  return series
    .flatMap((one) =>
      interpolateSamples(one, ago).map(([labels, value]) => `${one.name}${formatLabelSet(labels)} ${value}\n`),
    )
    .join('');
}

/** Returns the samples that a scrape at `ago` minutes before the start would have stored, including `up`. */
export function buildScrapedSamples(
  { job, instance, labels: added, series, downSince = -Infinity }: Target,
  ago: number,
  atMs: number,
): RuleSample[] {
  const isUp = ago > downSince;
  const samples = series.flatMap((one) =>
    interpolateSamples(one, ago).map(([labels, value]): RuleSample => {
      return {
        labels: { __name__: one.name, job, instance, ...added, ...labels },
        value: isUp ? value : 'stale',
        atMs,
      };
    }),
  );
  return [{ labels: { __name__: 'up', job, instance, ...added }, value: Number(isUp), atMs }, ...samples];
}

function interpolateSamples({ labels, each = {}, values, noise = 0 }: Series, ago: number): [Labels, number][] {
  // JavaScript lists integer keys in ascending order, so `times` is sorted.
  const times = Object.keys(values).map(Number);
  const before = times.find((time) => time >= ago) ?? times.at(-1)!;
  const after = times.findLast((time) => time <= ago) ?? times[0]!;
  const value = values[after]! + ((values[before]! - values[after]!) * (ago - after)) / (before - after || Infinity);
  const sets = Object.entries(each).flatMap(([name, texts]) => texts.map((text) => ({ ...labels, [name]: text })));
  return (sets.length === 0 ? [labels] : sets).map((set, at) => {
    const wave = (Math.sin(ago / 7 + at) + Math.sin(ago * 1.7 + at)) / 2;
    return [set, Number((value * (1 + noise * wave)).toPrecision(3))];
  });
}

/**
 * Returns the minutes to simulate, earliest first: every minute shortly after a change, and every 30 minutes otherwise.
 */
export function listSimulatedMinutes({ targets, actions }: Day): number[] {
  const changes = targets.flatMap(({ series }) => series.flatMap(({ values }) => Object.keys(values).map(Number)));
  changes.push(...actions.map(({ at }) => at));
  const isPlayed = (ago: number): boolean =>
    ago % 30 === 0 || ago < 25 || changes.some((at) => at >= ago && at - ago < 7);
  return Array.from({ length: DAY_MINUTES + 1 }, (_, at) => DAY_MINUTES - at).filter(isPlayed);
}

/**
 * Replaces placeholders such as `DAY+2` with dates relative to today, so that the demo's shifts look the same on any
 * day.
 */
export function fillInDates(text: string, nowMs: number): string {
  // Sweden writes dates like ISO 8601.
  const dateIn = (days: string) => new Date(nowMs + Number(days) * DAY_MINUTES * MINUTE_MS).toLocaleDateString('sv-SE');
  return text.replace(/DAY([+-]\d+)/g, (_, days: string) => dateIn(days));
}
