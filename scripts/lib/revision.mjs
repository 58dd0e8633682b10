// Reads the build's branch and revision from the environment or from Git. They are empty if neither has them.
// Run as a script, this file prints them, so that Nx can include them in its cache key.
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const cwd = fileURLToPath(new URL('../..', import.meta.url));

function git(...args) {
  try {
    return execFileSync('git', args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
  } catch {
    return '';
  }
}

export const revision = process.env.TOCSIN_REVISION || git('rev-parse', 'HEAD');
// Git prints `HEAD` if no branch is checked out.
const readGitBranch = () => git('rev-parse', '--abbrev-ref', 'HEAD').replace(/^HEAD$/, '');
export const branch = process.env.TOCSIN_BRANCH || readGitBranch();

/** Returns the commit time in Unix seconds, which serves as the timestamp for reproducible packages. */
export const commitTime = () => process.env.SOURCE_DATE_EPOCH || git('log', '-1', '--format=%ct') || '0';

if (process.argv[1] === fileURLToPath(import.meta.url)) console.log(branch, revision);
