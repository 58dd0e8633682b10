// `npm test [-- FILTERS]` sets everything up and runs the quick suites, or the files of any suite that match a filter.
// Its last line is `N passed, N failed[, N skipped]`. `--rest` runs the long suites. `--all` runs every suite with new
// seeds, then the quick ones on each newer Node.js version. In CI, a program that can't be downloaded fails the run.
import { chmodSync, mkdtempSync, readFileSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { root, run } from './lib/process.mjs';
import { providePrograms } from './lib/programs.mjs';
import { killProcessesWith, startRedis } from './lib/servers.mjs';
import { build } from './lib/setup.mjs';
import { TestResults } from './lib/test-results.mjs';

/** Projects of `vitest.config.ts`. */
const QUICK = ['together'];
const LONG = ['long', 'timed'];

/** The supported Node.js LTS versions other than the one in package.json. */
const NODE_VERSIONS = ['26'];

/**
 * Matches the test files that are retried once, because they start processes and depend on real time. Crash and cluster
 * tests are never retried, because an intermittent failure there means a lost or duplicated notification.
 */
const MAY_BE_FLAKY = /^test\/processes\/(?!system\/crash-recovery|cluster\/(?!upgrade))/;

/** If more files than this fail, they probably have a common cause, so none is retried. */
const MAX_RETRIED_FILES = 5;

const args = process.argv.slice(2);
const filters = args.filter((arg) => !arg.startsWith('--'));
const isAll = args.includes('--all');
const isRest = args.includes('--rest');
const hasLongTests = isAll || isRest || filters.length > 0;

const [{ env: programs, advice, leftOut }] = await Promise.all([providePrograms({ filters, hasLongTests }), build()]);
if (advice) console.log(`\n${advice}\n`);
if (advice && isTrue(process.env.CI)) finish({ passed: 0, failed: 1, skipped: 0 });

const env = { ...withoutSettings(process.env), ...programs, TOCSIN_TEST_IS_BUILT: '1' };
env.TOCSIN_TEST_REDIS_URL = process.env.REDIS_URL || (await startRedis());
if (isAll || isRest) env.TOCSIN_TEST_ALL = '1';
if (isAll) env.TOCSIN_TEST_THOROUGH = '1';
if (isRest) env.TOCSIN_TEST_REST = '1';

// Tests write to a RAM disk if possible, so that what a killed process leaves behind doesn't depend on disk load.
const scratch = mkdtempSync(join(hasRoom('/dev/shm') ? '/dev/shm' : tmpdir(), 'tocsin-test-'));
// Some tests run a program as another user.
chmodSync(scratch, 0o711);
env.TMPDIR = scratch;
process.on('exit', () => {
  killProcessesWith(`TMPDIR=${scratch}`);
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
});

const projects = isRest ? LONG : hasLongTests ? [...QUICK, ...LONG] : QUICK;
const chosen = projects.flatMap((name) => ['--project', name]);

const results = await runTests(filters);
const retriedFiles = results.failedFiles.filter((file) => MAY_BE_FLAKY.test(file));
if (retriedFiles.length <= MAX_RETRIED_FILES) {
  for (const file of retriedFiles) {
    console.log(`\nRunning ${file} again, alone`);
    results.addSecondRun(file, await runTests([file]));
  }
}
for (const name of results.flaky) console.log(`Flaky: ${name} failed, then passed alone`);
const failedVersions = isAll ? await testNodeVersions() : [];
for (const version of failedVersions) console.log(`Failed: the quick tests on Node.js ${version}`);
const notTested = advice ? await reportLeftOut() : 0;
const { passed, failed, skipped } = results.counts;
finish({ passed, failed: failed + failedVersions.length, skipped: skipped + notTested });

/** Returns the versions on which the quick tests fail. npm has a package with each version of Node.js. */
async function testNodeVersions() {
  const failedOn = [];
  for (const version of NODE_VERSIONS) {
    console.log(`\nRunning the quick tests on Node.js ${version}`);
    const node = `--package=node-${process.platform}-${process.arch}@${version}`;
    const { code } = await run('npm', ['exec', '--yes', node, '--', 'node', 'scripts/test.mjs', ...filters], {
      show: true,
    });
    if (code !== 0) failedOn.push(version);
  }
  return failedOn;
}

async function runTests(files) {
  const report = join(scratch, 'report.json');
  rmSync(report, { force: true });
  const reporters = ['--reporter=default', '--reporter=./scripts/lib/test-results.mjs'];
  const options = { show: true, env: { ...env, TOCSIN_TEST_REPORT: report, TOCSIN_TEST_LEFT_OUT: leftOut.join(' ') } };
  const { code } = await vitest(['run', ...reporters, ...chosen, ...files], options);
  return new TestResults(readJson(report), code);
}

function vitest(vitestArgs, options) {
  return run('node_modules/.bin/vitest', vitestArgs, { env, ...options });
}

/** Names the files of this run that need a missing program, and returns the number of their tests. */
async function reportLeftOut() {
  const asked = leftOut.filter((file) => filters.length === 0 || filters.some((filter) => file.includes(filter)));
  const listFile = join(scratch, 'list.json');
  if (asked.length > 0) await vitest(['list', ...chosen, `--json=${listFile}`, ...asked]);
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
