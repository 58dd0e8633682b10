import type { ConfigFile, RulesHealth } from '@tocsin/api/health';
import type { ReloadStatus } from '@tocsin/api/reloads';
import { countIf, findMax, sumBy } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { toConfigFile } from '@tocsin/config/error-location';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { isNotEvaluated, type KnownGroup } from '../evaluation/system-alerts/system-series';
import type { RuleGroup } from '../rules/rule-group';
import type { RuleHealth } from '../state/rule-state-codec';

const MAX_RULE_FILES = 100;

/** Counts the rules that are waiting for their first evaluation, are overdue or skipped, fail, or have no data. */
export function summarizeRules(groups: readonly KnownGroup[], nowMs: number): RulesHealth {
  const overdue = groups.filter((group) => isNotEvaluated(group, nowMs));
  const pending = groups.filter((group) => group.latest === null && !isNotEvaluated(group, nowMs));
  const results = groups.flatMap(listResults);
  const failing = results.filter((result) => result.health === 'err' && !isSkipped(result));
  const onTime = groups.filter((group) => !isNotEvaluated(group, nowMs));
  const [first] = failing;
  const latestMs = findMax(groups, (group) => group.latest?.summary.evaluatedAtMs ?? 0);
  return {
    total: countRules(groups),
    pending: countRules(pending),
    overdue: countRules(overdue),
    skipped: countIf(onTime.flatMap(listResults), isSkipped),
    failing: failing.length,
    firstFailure: first === undefined ? null : { rule: first.name, error: first.lastError },
    withoutData: countIf(results, ({ kept = [] }) => kept.length > 0),
    evaluatedAt: latestMs === 0 ? null : formatRfc3339Millis(latestMs),
  };
}

/** A recording rule without a remote write target isn't failing, because the datasource may record the same series. */
function isSkipped({ problems = [] }: RuleHealth): boolean {
  return problems.includes('no-remote-write');
}

/** Returns the last result of each rule, except for rules whose result was empty. */
function listResults({ group, latest }: KnownGroup) {
  return group.rules.flatMap(({ id, name }) => {
    const result = latest?.summary.rules[id];
    return result === undefined ? [] : [{ ...result, name }];
  });
}

function countRules(groups: readonly KnownGroup[]): number {
  return sumBy(groups, ({ group }) => group.rules.length);
}

/** Lists the configuration file, unless it is null, and the first 100 files that have rule groups. */
export function listEvaluatorFiles(
  configFile: string | null,
  groups: readonly RuleGroup[],
  reload: ReloadStatus,
): ConfigFile[] {
  const groupsByFile = [...Map.groupBy(groups, ({ file }) => file)].slice(0, MAX_RULE_FILES);
  const ruleFiles = groupsByFile.map(([path, groupsOfFile]) => {
    const count = sumBy(groupsOfFile, ({ rules }) => rules.length);
    return toConfigFile(path, formatCount(count, 'rule'), reload);
  });
  return configFile === null ? ruleFiles : [toConfigFile(configFile, 'Evaluator settings', reload), ...ruleFiles];
}
