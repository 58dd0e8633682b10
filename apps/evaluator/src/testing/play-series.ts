import { NO_DATA } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import { parseSeries } from '@tocsin/promql/parse-series';
import type { AlertMessage } from '@tocsin/state/queue/alerts.queue';
import type { Datasource } from '../datasource/datasource';
import { SeriesDatasource } from '../datasource/series-datasource.client';
import { RuleTestSeries } from '../dry-runs/rule-tests/rule-test-series.store';
import type { RuleSeries, SeriesWriter } from '../recording/series-writer';
import type { RuleGroup } from '../rules/rule-group';
import { anEvaluator, type EvaluatorOverrides } from './an-evaluator';

const MINUTE_MS = 60_000;
const NEVER = new AbortController().signal;

/** A test scenario for `playSeries`: the input series, and the rule groups to evaluate each minute. */
export interface Play extends Pick<
  EvaluatorOverrides,
  'onNoData' | 'relabelConfigs' | 'externalLabels' | 'scrapePools'
> {
  /** In the notation of rule tests, with a value for each minute: `mem{instance="a"} 90x5 stale`. */
  readonly series: readonly string[];
  /** Returns the groups to evaluate in a given minute. An empty list simulates an evaluator that is down. */
  readonly groupsAt: (minute: number) => readonly RuleGroup[];
  /** The last minute. */
  readonly until: number;
  /** Wraps the datasource, so that a test can inject failures or delays. */
  readonly through?: (datasource: SeriesDatasource) => Datasource;
  /** Changes the labels of the series that rules write, as `write_relabel_configs` or a remote server may. */
  readonly relabel?: (labels: Labels) => Labels;
}

/** Evaluates groups 10 s after each minute. Each evaluation reads its state from disk, as after a restart. */
export async function playSeries({ series, groupsAt, until, through = (same) => same, relabel, ...parts }: Play) {
  const store = loadSeries(series);
  const source = through(new SeriesDatasource(store.all));
  const queries: string[][] = [];
  const datasource = Object.assign(Object.create(source) as Datasource, {
    query: (...args: Parameters<Datasource['query']>) => (queries.at(-1)!.push(args[0]), source.query(...args)),
  });
  let groups = groupsAt(0);
  const writer = relabel ? withRelabeling(store, relabel) : store;
  const evaluator = anEvaluator({ onNoData: null, ...parts, datasource, writer, groups: () => groups });
  const changes: string[] = [];
  const last = new Map<string, string>();
  for (let minute = 0; minute <= until; minute++) {
    const atMs = minute * MINUTE_MS + 10_000;
    groups = groupsAt(minute);
    queries.push([]);
    evaluator.clock.set(atMs);
    for (const group of groups) {
      await evaluator.service.evaluate(group, atMs, NEVER);
      evaluator.states.forget(group.id);
    }
    for (const alert of evaluator.sender.messages.splice(0).flatMap(({ alerts }) => alerts)) {
      const name = alert.labels['instance'] ?? alert.labels['job'] ?? alert.labels['alertname']!;
      const text = stateText(alert, atMs);
      if (last.get(name) !== text) changes.push(`${minute}m ${name} ${text}`);
      last.set(name, text);
    }
  }
  return { ...evaluator, /** Such as `5m a resolved: series-gone`. */ changes, /** By minute. */ queries };
}

function withRelabeling(store: RuleTestSeries, relabel: (labels: Labels) => Labels): SeriesWriter {
  const relabelRule = ({ ruleId, samples }: RuleSeries): RuleSeries => {
    return { ruleId, samples: samples.map((sample) => ({ ...sample, labels: relabel(sample.labels) })) };
  };
  return { write: (batch) => store.write({ ...batch, rules: batch.rules.map(relabelRule) }) };
}

/** Returns a store with these series, in the notation of `Play.series`. */
export function loadSeries(series: readonly string[]): RuleTestSeries {
  const inputs = series.map((text) => {
    const parsed = parseSeries(text);
    if (!parsed.ok) throw new Error(`${text}: ${parsed.error}`);
    return parsed;
  });
  const store = new RuleTestSeries(inputs, 0, MINUTE_MS);
  store.loadUntil(Infinity);
  return store;
}

function stateText({ annotations, endsAtMs, resolution }: AlertMessage, atMs: number): string {
  const noData = annotations[NO_DATA];
  if (endsAtMs > atMs) return noData === undefined ? 'firing' : `no data: ${noData}`;
  return noData === undefined ? `resolved: ${resolution?.value ?? resolution?.because}` : `ended: ${noData}`;
}
