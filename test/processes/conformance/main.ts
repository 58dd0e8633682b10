import { testPromql } from './promql/main';
import { compareRuleTests } from './rules/main';

const USAGE = `Usage: npm run conformance -- promql DIR   Runs Prometheus' scripts for PromQL, from promql/promqltest/testdata.
       npm run conformance -- rules DIR…   Compares 'tocsin test rules' with promtool on all test files in directories.
`;

const [what, ...directories] = process.argv.slice(2);
if (what === 'promql' && directories[0] !== undefined) process.exitCode = testPromql(directories[0]);
else if (what === 'rules' && directories.length > 0) process.exitCode = await compareRuleTests(directories);
else {
  process.stderr.write(USAGE);
  process.exitCode = 2;
}
