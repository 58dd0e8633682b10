import { testPromql } from './promql/main';
import { compareRuleTests } from './rules/main';

const USAGE = `Usage: npm run conformance -- promql FOLDER   Runs Prometheus' scripts for PromQL, from promql/promqltest/testdata.
       npm run conformance -- rules FOLDER…   Compares 'tocsin test rules' with promtool on all test files in folders.
`;

const [what, ...folders] = process.argv.slice(2);
if (what === 'promql' && folders[0] !== undefined) process.exitCode = testPromql(folders[0]);
else if (what === 'rules' && folders.length > 0) process.exitCode = await compareRuleTests(folders);
else {
  process.stderr.write(USAGE);
  process.exitCode = 2;
}
