import { chunk } from '@tocsin/common/collections';
import type { Labels } from '@tocsin/labels/label-set';
import type { EncodedSeries } from '@tocsin/remote-write/remote-write-target.client';
import {
  type EncodedLabels,
  type EncodedSample,
  splitSeries,
  encodeWriteRequest,
} from '@tocsin/remote-write/write-request';
import type { SeriesBatch } from '../series-writer';
import type { SampleAddition } from './sample-queue';

/** Samples of a rule group with the same timestamp, as they are queued. */
export interface SampleRecord {
  readonly atMs: number;
  /** Which rule each series of the request is from. */
  readonly seriesPerRule: readonly RuleSeriesCount[];
  /** The samples as a remote write request. See `encodeWriteRequest`. */
  readonly request: Uint8Array;
}

/** A rule's ID, and how many consecutive series of a remote write request came from that rule. */
export type RuleSeriesCount = readonly [ruleId: string, series: number];

type EncodedSeriesOfRule = EncodedSeries & { readonly ruleId: string };

/**
 * Encodes a batch of samples as a string for the queue, with one character per byte of the request. Nearly all bytes
 * are ASCII, so storing the string as UTF-8 takes hardly any extra space.
 */
export function encodeRecord({ atMs, seriesPerRule, request }: SampleRecord): string {
  const rules = seriesPerRule.map(([ruleId, series]) => `${ruleId}:${series}`).join();
  return `${atMs} ${rules} ${Buffer.from(request.buffer, request.byteOffset, request.length).toString('latin1')}`;
}

/** Parses a queued batch of samples that `encodeRecord` has encoded. */
export function decodeRecord(text: string): SampleRecord {
  const afterTime = text.indexOf(' ');
  const afterRules = text.indexOf(' ', afterTime + 1);
  const rules = text.slice(afterTime + 1, afterRules).split(',');
  return {
    atMs: Number(text.slice(0, afterTime)),
    seriesPerRule: rules.map((rule): RuleSeriesCount => {
      const [ruleId = '', series] = rule.split(':');
      return [ruleId, Number(series)];
    }),
    request: Buffer.from(text.slice(afterRules + 1), 'latin1'),
  };
}

/** Splits a queued remote write request into its encoded series, each with the ID of the rule that produced it. */
export function splitRecord({ atMs, seriesPerRule, request }: SampleRecord): EncodedSeriesOfRule[] {
  let rule = 0;
  let before = 0;
  return splitSeries(request).map((bytes, at) => {
    while (at - before >= (seriesPerRule[rule]?.[1] ?? Infinity)) before += seriesPerRule[rule++]![1];
    return { ruleId: seriesPerRule[rule]?.[0] ?? '', bytes, atMs };
  });
}

/** Encodes series for a remote write target. */
interface SeriesEncoder {
  readonly id: string;
  readonly maxSamplesPerSend: number;
  /** See `encodeLabels`; null if relabelling drops the series. */
  encodeSeriesLabels(labels: Labels): EncodedLabels | null;
}

interface SampleOfRule extends EncodedSample {
  readonly ruleId: string;
  readonly atMs: number;
}

/**
 * Converts a batch to queue records for one target, oldest first. `dropped` counts the series that relabeling drops.
 */
export function toSampleAdditions(
  target: SeriesEncoder,
  { groupId, rules }: SeriesBatch,
): { readonly additions: readonly SampleAddition[]; readonly dropped: number } {
  const sent: SampleOfRule[] = [];
  let dropped = 0;
  for (const { ruleId, samples } of rules) {
    for (const { labels, value, atMs } of samples) {
      const encoded = target.encodeSeriesLabels(labels);
      if (encoded === null) dropped++;
      else sent.push({ ruleId, labels: encoded, value, atMs });
    }
  }
  const additions: SampleAddition[] = [];
  for (const [atMs, all] of [...Map.groupBy(sent, ({ atMs }) => atMs)].sort(([a], [b]) => a - b)) {
    for (const part of chunk(all, target.maxSamplesPerSend)) {
      const text = encodeRecord({
        atMs,
        seriesPerRule: countSeriesPerRule(part),
        request: encodeWriteRequest(part, atMs),
      });
      additions.push({ remote: target.id, groupId, text, samples: part.length });
    }
  }
  return { additions, dropped };
}

function countSeriesPerRule(samples: readonly SampleOfRule[]): RuleSeriesCount[] {
  const seriesPerRule: [string, number][] = [];
  for (const { ruleId } of samples) {
    const last = seriesPerRule.at(-1);
    if (last?.[0] === ruleId) last[1]++;
    else seriesPerRule.push([ruleId, 1]);
  }
  return seriesPerRule;
}
