import type { Member, RulesHealth, TargetsHealth } from '@tocsin/api/health';
import { formatCount } from '@tocsin/common/format-count';
import type { ReportedHealth } from '../../evaluator-api/prometheus.client';
import type { TargetCount } from '../../evaluator-api/target-count.client';
import { type CheckResult, type Finding, formatNames, toPendingResult, toResult } from './check-result';

/** What a notifier knows about the evaluator. */
export type EvaluatorFacts =
  /** No evaluator is expected, because there is neither `--evaluator.url` nor a heartbeat in Redis. */
  | { readonly kind: 'none' }
  /** No evaluator has been running for a while. `since` is RFC 3339. */
  | { readonly kind: 'unavailable'; readonly since: string }
  /** The request failed just now, as it does during a restart. */
  | { readonly kind: 'no response'; readonly reason: string }
  /** An evaluator is running, but the notifier doesn't have its URL. */
  | { readonly kind: 'running' }
  /** `standbys` are the evaluators at the other URLs, if they were asked. */
  | { readonly kind: 'reported'; readonly health: ReportedHealth; readonly standbys?: readonly Member[] };

/** Checks the targets and the rules. Leaves out either check if there is nothing to check. */
export function checkEvaluator(facts: EvaluatorFacts): CheckResult[] {
  switch (facts.kind) {
    case 'none':
      return [];
    case 'unavailable': {
      const since = { time: facts.since };
      const detail = ['No rules have been evaluated since ', since, '. Check that the evaluator is running.'];
      const finding: Finding = { status: 'critical', title: 'The evaluator is unavailable', detail };
      return [toResult('rules', 'Not evaluated', ['Since ', since], [finding])];
    }
    case 'no response': {
      const detail = [`Targets and rules can't be checked: ${facts.reason}.`];
      const finding: Finding = { status: 'critical', title: 'The evaluator did not report its health', detail };
      return [toResult('rules', 'Unknown', ['No report from the evaluator'], [finding])];
    }
    case 'running':
      return [toPendingResult('rules', 'Not checked', ['Start the notifier with --evaluator.url'])];
    case 'reported': {
      const { targets, targetCount, rules } = facts.health;
      const targetResults =
        targets !== null && targets.total > 0 ? [checkTargets(targets)] : checkTargetCount(targetCount);
      return rules.total > 0 ? [...targetResults, checkRules(rules)] : targetResults;
    }
  }
}

/**
 * Checks that a Prometheus can scrape at all. Single targets and jobs are left to its own rules, which can be silenced,
 * because many clusters have a job that is never up.
 */
function checkTargetCount(count: TargetCount | undefined): CheckResult[] {
  if (count?.kind !== 'counted' || count.total === 0) return [];
  const { total, down, at } = count;
  const detail = ["Its rules have no new data. Open Targets to see the errors, and check Prometheus's network."];
  const finding: Finding = { status: 'critical', title: "Prometheus can't scrape any target", detail };
  return [
    toResult('targets', `${total - down} of ${total} up`, ['Counted ', { ago: at }], down < total ? [] : [finding]),
  ];
}

function checkTargets({ total, up, down, longestDown, downJobs = [], scrapedAt }: TargetsHealth): CheckResult {
  const [first] = longestDown;
  if (first !== undefined) {
    const instances = longestDown.map(({ instance }) => instance);
    const names = formatNames(instances, down);
    const since = first.since === undefined ? [] : [' since ', { time: first.since }];
    const subject = down === 1 ? `Scrapes of ${names} have` : `${names} can't be scraped. ${first.instance} has`;
    const detail = [`${subject} failed`, ...since, `: ${first.error}.`];
    const title = `${formatCount(down, 'target is', 'targets are')} down`;
    const proof = first.since === undefined ? [names] : ['Since ', { time: first.since }];
    return toResult('targets', `${down} of ${total} down`, proof, [{ status: 'critical', title, detail, downJobs }]);
  }
  const summary = `${up} of ${total} up`;
  if (scrapedAt === null || up < total) return toPendingResult('targets', summary, ['Waiting for the first scrape']);
  return toResult('targets', summary, ['Scraped ', { ago: scrapedAt }]);
}

function checkRules(rules: RulesHealth): CheckResult {
  const { total, pending, overdue, skipped = 0, evaluatedAt } = rules;
  const evaluated = `${total - pending - overdue - skipped} evaluated`;
  const [worst, ...others] = listRuleFindings(rules);
  if (worst !== undefined) {
    const detail = evaluatedAt === null ? ['Never evaluated'] : [`${evaluated} `, { ago: evaluatedAt }];
    const findings = [worst, ...others].map(({ finding }) => finding);
    return toResult('rules', worst.summary, detail, findings);
  }
  // A group with a long interval may first run an hour after the start, so one evaluation of any rule is enough.
  if (evaluatedAt === null) return toPendingResult('rules', `${total} loaded`, ['Waiting for the first evaluation']);
  if (skipped === 0) return toResult('rules', evaluated, [{ ago: evaluatedAt }, ', no errors']);
  const summary = `${evaluated}, ${skipped} skipped`;
  const detail = [{ ago: evaluatedAt }, '; recording rules need --remote-write.url on the evaluator'];
  return skipped === total ? toPendingResult('rules', summary, detail) : toResult('rules', summary, detail);
}

/** A problem of the rules, and the summary that the check gets if this is its worst problem. */
interface RuleFinding {
  readonly summary: string;
  readonly finding: Finding;
}

/** Returns the problems of the rules, worst first. */
function listRuleFindings({ overdue, failing, firstFailure, withoutData }: RulesHealth): RuleFinding[] {
  const found: RuleFinding[] = [];
  if (overdue > 0) {
    const title = `${formatCount(overdue, 'rule is', 'rules are')} not being evaluated`;
    const detail = ["No evaluation has finished for three intervals. Check the evaluator's datasource and its log."];
    found.push({ summary: `${overdue} not evaluated`, finding: { status: 'critical', title, detail } });
  }
  if (firstFailure !== null) {
    const title = `${formatCount(failing, 'rule is', 'rules are')} failing`;
    const detail = [`A failing rule can't fire new alerts. ${firstFailure.rule}: ${firstFailure.error}`];
    found.push({ summary: `${failing} failing`, finding: { status: 'critical', title, detail } });
  }
  if (withoutData > 0) {
    const title = `${formatCount(withoutData, 'rule has', 'rules have')} no data`;
    const detail = ["Alerts keep firing because Tocsin can't tell whether their problems are fixed."];
    found.push({ summary: `${withoutData} with no data`, finding: { status: 'warning', title, detail } });
  }
  return found;
}
