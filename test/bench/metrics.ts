import { sleep } from '../support/wait-for';
import { type BenchContext, type BenchRun } from './bench-case';
import { cpuWhile, type MetricsServer, withMetricsServers } from './metrics-servers';
import { push } from './push';
import { remoteWrite, samples } from './remote-write';
import { type CaseResult } from './report';
import { ruleFile } from './rules';
import { scrape } from './scrape';

/** Rules of a group. */
const GROUP_RULES = 50;
export const RULE_INTERVAL_MS = 15_000;
const RULE_ROUNDS = 4;

/** Rules on the metrics of the server itself. */
export const ownRules: BenchRun = async (context) => {
  const results: CaseResult[] = [];
  for (const count of context.options.rules ?? [10_000]) results.push(await ownRulesOf(context, count));
  return results;
};

function ownRulesOf(context: BenchContext, count: number): Promise<CaseResult> {
  const name = `${count} alerting rules without a result, a rule`;
  const rules = ruleFile({ groups: Math.ceil(count / GROUP_RULES), rules: GROUP_RULES, series: 0 });
  return withMetricsServers(context, { rules }, async (servers) => {
    context.progress(`${count} rules, ${RULE_ROUNDS + 2} rounds of 15 s`);
    await sleep(2 * RULE_INTERVAL_MS);
    const wait = () => sleep(RULE_ROUNDS * RULE_INTERVAL_MS);
    const byTarget = await cpuWhile(servers, count * RULE_ROUNDS, wait);
    for (const server of servers) await checkRules(server, count);
    return { name, byTarget, goals: { ratio: { 'CPU µs each': 0.7 } } };
  });
}

/** All must have been evaluated in the last interval, or the result means nothing. */
async function checkRules({ name, url }: MetricsServer, count: number): Promise<void> {
  const response = await fetch(`${url}/api/v1/rules`);
  const { data } = (await response.json()) as {
    data: { groups: { rules: { health: string; lastEvaluation: string }[] }[] };
  };
  const oldestMs = Date.now() - 2 * RULE_INTERVAL_MS;
  const evaluated = data.groups
    .flatMap(({ rules }) => rules)
    .filter(({ health, lastEvaluation }) => health === 'ok' && Date.parse(lastEvaluation) >= oldestMs).length;
  if (evaluated < count) throw new Error(`${name} evaluated only ${evaluated} of ${count} rules`);
}

const PARTS: readonly BenchRun[] = [remoteWrite, samples, scrape, push, ownRules];

/** Everything that the metrics source has a goal for, as users run it: the built program with default flags. */
export const metrics: BenchRun = async (context) => {
  const results: CaseResult[] = [];
  for (const part of PARTS) results.push(...(await part(context)));
  return results;
};
