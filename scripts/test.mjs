// `npm test [-- FILTERS]` sets everything up and runs the quick tests, or the files of any tier that match a filter.
// `-t PATTERN` selects tests by name, and `--tier` is for `npm run test:rest` and `test:all`. The last line is
// `N passed, N failed[, N skipped]`. In CI, a program that can't be downloaded fails the run.
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { fail, root, run } from './lib/process.mjs';
import { providePrograms } from './lib/programs.mjs';
import { showProgress } from './lib/progress.mjs';
import { killProcessesWith, startRedis } from './lib/servers.mjs';
import { build } from './lib/setup.mjs';
import { formatRerunCommand, formatTestName, TestResults } from './lib/test-results.mjs';
import { TIMED_WORKERS } from './lib/test-workers.mjs';

const VITEST = 'node_modules/.bin/vitest';

/**
 * @typedef {object} Lane One Vitest process.
 * @property {string[]} projects Projects of `vitest.config.ts`.
 * @property {boolean} [isBackground] True to run with a lower CPU priority.
 * @property {string} [nodeVersion] By default, the version in package.json.
 */

/** The timed tests mostly wait, but need the CPU without delay. The other long tests use what they leave over. */
const LONG_LANES = [{ projects: ['timed'] }, { projects: ['long'], isBackground: true }];

/** Each tier's stages run one after the other, and the lanes of a stage at the same time. */
const TIERS = {
  quick: { script: 'npm test', stages: [[{ projects: ['together'] }]] },
  rest: { script: 'npm run test:rest', stages: [LONG_LANES] },
  // CI has run the quick tests on the Node.js in package.json, so this tier uses the other supported LTS version.
  all: { script: 'npm run test:all', stages: [[{ projects: ['together'], nodeVersion: '26' }], LONG_LANES] },
};

/** `npm test -- FILTER` finds files of every tier. */
const ANY_TIER = [[{ projects: ['together', 'long', 'timed'] }]];

/**
 * Matches the test files that are retried once, because they start processes and depend on real time. Crash and cluster
 * tests are never retried, because an intermittent failure there means a lost or duplicated notification.
 */
const MAY_BE_FLAKY = /^test\/processes\/(?!system\/crash-recovery|cluster\/)/;

/** If more files than this fail, they probably have a common cause, so none is retried. */
const MAX_RETRIED_FILES = 5;

/** A common cause can fail thousands of tests, so only the first ones get a command that runs them alone. */
const MAX_LISTED_FAILURES = 20;

const { values: flags, positionals: filters } = parseCommandLine();
const tier = TIERS[flags.tier] ?? fail(`unknown tier "${flags.tier}"; expected quick, rest, or all`);
const stages = tier === TIERS.quick && filters.length > 0 ? ANY_TIER : tier.stages;
const projects = stages.flat().flatMap((lane) => lane.projects);
const hasLongTests = projects.includes('long');

const [{ env: programs, advice, leftOut }] = await Promise.all([providePrograms({ filters, hasLongTests }), build()]);
if (advice) console.log(`\n${advice}\n`);
if (advice && isTrue(process.env.CI)) finish({ passed: 0, failed: 1, skipped: 0 });

const env = { ...withoutSettings(process.env), ...programs, TOCSIN_TEST_IS_BUILT: '1' };
env.TOCSIN_TEST_REDIS_URL = process.env.REDIS_URL || (await startRedis());
env.TOCSIN_TEST_TIER = flags.tier;

// Tests write to a RAM disk if possible, so that what a killed process leaves behind doesn't depend on disk load.
const scratch = mkdtempSync(join(hasRoom('/dev/shm') ? '/dev/shm' : tmpdir(), 'tocsin-test-'));
// Some tests run a program as another user.
chmodSync(scratch, 0o711);
env.TMPDIR = scratch;
process.on('exit', () => {
  killProcessesWith(`TMPDIR=${scratch}`);
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
});

const report = await runTests(filters);
if (flags.report !== undefined) writeFileSync(flags.report, JSON.stringify(report));

const results = new TestResults(report);
// `test:all` would draw a new seed for the second run, and so hide what the first one has found.
const retriedFiles = tier === TIERS.all ? [] : results.failedFiles.filter((file) => MAY_BE_FLAKY.test(file));
if (retriedFiles.length <= MAX_RETRIED_FILES) {
  for (const file of retriedFiles) {
    console.log(`\nRunning ${file} again, alone`);
    results.addRetry(file, new TestResults(await runTests([file])));
  }
}
printRetries(results.retries);
printFailures(results.failures);
const notTested = advice ? await reportLeftOut() : 0;
const { passed, failed, skipped } = results.counts;
finish({ passed, failed, skipped: skipped + notTested });

function parseCommandLine() {
  const options = {
    tier: { type: 'string', default: 'quick' },
    name: { type: 'string', short: 't' },
    // The file to which the results are written as JSON, for `.ci/run`.
    report: { type: 'string' },
  };
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return fail(`${error.message}\nUsage: npm test -- [PART_OF_A_PATH …] [-t NAME_PATTERN]`);
  }
}

function printRetries(retries) {
  if (retries.length > 0) console.log('\nRetried. A test that fails by chance is a bug, so please report or fix it:');
  for (const { failure, hasPassed } of retries) {
    console.log(`  ${formatTestName(failure)}: ${hasPassed ? 'passed at the second run' : 'its file failed again'}`);
  }
}

function printFailures(failures) {
  for (const failure of failures.slice(0, MAX_LISTED_FAILURES)) {
    console.log(`\nFailed: ${formatTestName(failure)}\n  ${formatRerunCommand(tier.script, failure)}`);
  }
  if (failures.length > MAX_LISTED_FAILURES) console.log(`\n${failures.length - MAX_LISTED_FAILURES} more failed.`);
}

/**
 * Runs all stages, and returns their combined `TestReport`.
 *
 * @param {string[]} files Parts of paths. Without any, all files of the projects run.
 */
async function runTests(files) {
  const reports = [];
  for (const lanes of stages) reports.push(...(await runStage(lanes, files)));
  return { files: reports.flatMap(({ files }) => files), hasOtherErrors: reports.some((one) => one.hasOtherErrors) };
}

/** Runs the lanes at the same time, and returns a `TestReport` for each. */
async function runStage(lanes, files) {
  const directories = lanes.map(() => mkdtempSync(join(scratch, 'lane-')));
  const done = showProgress(() => {
    const counts = directories.map((directory) => readJson(join(directory, 'progress.json')) ?? [0, 0]);
    const [ended, all] = counts.reduce((sum, count) => [sum[0] + count[0], sum[1] + count[1]]);
    return all === 0 ? 'Running the tests' : `Running the tests: ${ended} of ${all} files done`;
  });
  const reports = await Promise.all(lanes.map((lane, index) => runLane(lane, files, directories[index])));
  done('Ran the tests');
  return reports;
}

/** @param {Lane} lane */
async function runLane({ projects, isBackground = false, nodeVersion }, files, directory) {
  if (nodeVersion !== undefined) console.log(`\nThe quick tests run on Node.js ${nodeVersion}.`);
  const names = flags.name === undefined ? [] : [`--testNamePattern=${flags.name}`];
  const vitestArgs = ['run', '--reporter=./scripts/lib/test-reporter.mjs', ...selectProjects(projects), ...names];
  // The files may all be in another lane. `TestResults` fails a run in which no lane had any.
  if (files.length > 0 && stages.flat().length > 1) vitestArgs.push('--passWithNoTests');
  const laneEnv = {
    ...env,
    TOCSIN_TEST_REPORT: join(directory, 'report.json'),
    TOCSIN_TEST_PROGRESS: join(directory, 'progress.json'),
    TOCSIN_TEST_PORT_RANGE: `${process.pid + (isBackground ? TIMED_WORKERS : 0)}`,
    TOCSIN_TEST_LEFT_OUT: leftOut.join(' '),
  };
  const priority = isBackground ? ['nice', '-n', '10'] : [];
  const policy = projects.includes('timed') ? [] : getBatchPrefix();
  const [command, ...args] = [...priority, ...policy, ...getNodePrefix(nodeVersion), VITEST, ...vitestArgs, ...files];
  const { code } = await run(command, args, { show: true, env: laneEnv });
  const report = readJson(laneEnv.TOCSIN_TEST_REPORT) ?? { files: [], hasOtherErrors: true };
  // Vitest can fail without a failing test, as when no file matches.
  const isUnexplained = code !== 0 && !report.files.some(({ isFailed }) => isFailed);
  return isUnexplained ? { ...report, hasOtherErrors: true } : report;
}

/**
 * Returns the words that run a command with Linux's batch scheduling, or none if this system doesn't allow it. A thread
 * that wakes up then doesn't interrupt the running one, which saves about a tenth of the CPU time on busy cores.
 */
function getBatchPrefix() {
  const options = ['--batch', '0'];
  return spawnSync('chrt', [...options, 'true']).status === 0 ? ['chrt', ...options] : [];
}

/** Returns the words that run a script with another version of Node.js, which npm downloads as a package. */
function getNodePrefix(version) {
  if (version === undefined) return [];
  return ['npm', 'exec', '--yes', `--package=node-${process.platform}-${process.arch}@${version}`, '--', 'node'];
}

function selectProjects(names) {
  return names.map((name) => `--project=${name}`);
}

/** Names the files of this run that need a missing program, and returns the number of their tests. */
async function reportLeftOut() {
  const asked = leftOut.filter((file) => filters.length === 0 || filters.some((filter) => file.includes(filter)));
  const listFile = join(scratch, 'list.json');
  if (asked.length > 0)
    await run(VITEST, ['list', ...selectProjects(projects), `--json=${listFile}`, ...asked], { env });
  const files = readJson(listFile)?.map(({ file }) => `  ${file.replace(root, '')}`) ?? asked;
  const lines = [...new Set(files.sort())];
  console.log(`\nNOT TESTED, because programs are missing:\n${lines.join('\n')}\n\n${advice}`);
  return files.length;
}

/** Returns whether a file system exists and has more than 4 GiB free. */
function hasRoom(path) {
  try {
    const { bavail, bsize } = statfsSync(path);
    return bavail * bsize > 4 * 2 ** 30;
  } catch {
    return false;
  }
}

function readJson(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return null;
  }
}

/** Removes Tocsin's settings from the environment, so that tests don't depend on this machine's configuration. */
function withoutSettings(environment) {
  return Object.fromEntries(
    Object.entries(environment).filter(([name]) => name !== 'REDIS_URL' && !/^TOCSIN_(?!TEST_|SEED$|LONG$)/.test(name)),
  );
}

function isTrue(value) {
  return value !== undefined && !['', '0', 'false'].includes(value.toLowerCase());
}

function finish({ passed, failed, skipped }) {
  console.log(`\n${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
  process.exit(failed > 0 ? 1 : 0);
}
