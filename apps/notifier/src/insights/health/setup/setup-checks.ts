import type { Member, SetupProblem } from '@tocsin/api/health';
import { type CheckResult, describeHost, findWorstStatus, formatNames, toResult } from '../check-result';

/** A mistake in the setup, and the member that needs the fix. */
export interface MemberProblem {
  readonly member: Member;
  readonly problem: SetupProblem;
}

/** Returns the problems that the members have found in their own setups. */
export function listReportedProblems(members: readonly Member[]): MemberProblem[] {
  return members.flatMap((member) => (member.report?.setupProblems ?? []).map((problem) => ({ member, problem })));
}

/** Adds each problem to its check, which is appended if it's missing. Members with the same problem share one entry. */
export function addSetupProblems(
  results: readonly CheckResult[],
  found: readonly MemberProblem[],
  members: readonly Member[],
): CheckResult[] {
  const resultsByName = new Map(results.map((result) => [result.name, result]));
  for (const same of Map.groupBy(found, ({ problem }) => `${problem.title}\n${problem.fix}`).values()) {
    const { problem } = same.find((one) => one.problem.status !== 'pending') ?? same[0]!;
    const names = formatNames(same.map(({ member }) => `${member.role} ${describeHost(member, members)}`));
    const result = resultsByName.get(problem.check) ?? toResult(problem.check, '', []);
    resultsByName.set(problem.check, addProblem(result, problem, names));
  }
  return [...resultsByName.values()];
}

/** The worst problem of a check decides its summary. A pending one isn't listed, so the check's detail explains it. */
function addProblem(result: CheckResult, problem: SetupProblem, memberNames: string): CheckResult {
  const { kind, check, status, summary, title, fix } = problem;
  const advice = `On ${memberNames}, ${fix}${fix.endsWith('?') ? '' : '.'}`;
  const isWorst = findWorstStatus([result.status, status]) === status;
  if (status === 'pending') return isWorst ? { ...result, status, summary, detail: [`${title}. ${advice}`] } : result;
  const problems = [...result.problems, { check, status, title, detail: [advice], setup: kind }];
  return isWorst ? { ...result, status, summary, detail: [`On ${memberNames}`], problems } : { ...result, problems };
}
