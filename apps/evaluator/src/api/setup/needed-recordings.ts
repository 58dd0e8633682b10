import { getOrAdd } from '@tocsin/common/collections';
import { isRecord, parseJson } from '@tocsin/common/json';
import type { Sliced } from '@tocsin/common/time/slices';
import { compileSeriesMatcher } from '@tocsin/promql-engine/series-source';
import type { Rule, RuleGroup } from '../../rules/rule-group';

/** A recorded metric that an alerting rule reads. */
export interface NeededRecording {
  readonly name: string;
  /** The interval of the group that would record it. */
  readonly intervalMs: number;
  /** The name of the first alerting rule that reads it. */
  readonly alert: string;
  /** The group of that alerting rule. */
  readonly group: RuleGroup;
}

/** Returns the interval of each recording rule, by the name that it records. */
export function indexRecordings(groups: readonly RuleGroup[]): Map<string, number> {
  const intervalMsByName = new Map<string, number>();
  for (const { rules, intervalMs } of groups) {
    for (const { kind, name } of rules) if (kind === 'recording') intervalMsByName.set(name, intervalMs);
  }
  return intervalMsByName;
}

/** Returns the recorded metrics that alerting rules read, each once for each tenant of the datasource. */
export function* listNeededRecordings(groups: readonly RuleGroup[]): Sliced<NeededRecording[]> {
  const intervalMsByName = indexRecordings(groups);
  const recorded = [...intervalMsByName.keys()];
  const neededByKey = new Map<string, NeededRecording>();
  for (const group of groups) {
    const { params, headers } = group.queryExtras;
    const tenant = JSON.stringify([params, headers.map(([name, value]) => [name, value.reveal()])]);
    for (const rule of group.rules) {
      if (rule.kind !== 'alerting' || rule.isOnLogs) continue;
      yield;
      for (const name of listReadNames(rule, recorded)) {
        const intervalMs = intervalMsByName.get(name);
        if (intervalMs !== undefined)
          getOrAdd(neededByKey, tenant + name, () => ({ name, intervalMs, alert: rule.name, group }));
      }
    }
  }
  return [...neededByKey.values()];
}

/** Returns the metrics that a rule selects by name. In another language than PromQL, any word may be one. */
function listReadNames({ reads, expr }: Rule, recorded: readonly string[]): readonly string[] {
  if (reads === null) return expr.match(/[\w:]+/g) ?? [];
  return reads.flatMap(({ name, matchers }) => {
    if (name !== '') return [name];
    const tests = matchers.filter((matcher) => matcher.name === '__name__').map(compileSeriesMatcher);
    const selects = (one: string): boolean => tests.every((matches) => matches(one));
    // A selector for any name, as in an alert that counts series, needs no particular metric.
    return selects('any_name') ? [] : recorded.filter(selects);
  });
}

/** Returns the names of the recording rules that aren't failing in a response of `/api/v1/rules`. */
export function readRecordedNames(body: string): string[] {
  const response = parseJson(body);
  return readList(isRecord(response) ? response['data'] : null, 'groups')
    .flatMap((group) => readList(group, 'rules'))
    .filter(({ type, health }) => type === 'recording' && health !== 'err')
    .map(({ name }) => String(name));
}

function readList(parent: unknown, field: string): Record<string, unknown>[] {
  const list = isRecord(parent) ? parent[field] : null;
  return Array.isArray(list) ? list.filter(isRecord) : [];
}
