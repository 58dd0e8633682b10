// Selects the versions of the peers whose behavior the tests expect, whatever else is on the PATH (ADR 33).
import { spawnSync } from 'node:child_process';
import { mkdirSync, realpathSync, renameSync, rmSync, symlinkSync } from 'node:fs';

/**
 * Returns the first of the programs that has this version, or undefined if none does.
 *
 * @param {string[]} paths Programs that print `version X.Y.Z` for `--version`, as those of the Prometheus project do.
 * @param {string} version The major and minor version, such as `0.25`.
 */
export function findVersion(paths, version) {
  return paths.find((path) => {
    const { stdout, stderr } = spawnSync(path, ['--version'], { encoding: 'utf8' });
    return `${stdout}${stderr}`.includes(`version ${version}.`);
  });
}

/** Makes `command` in this directory a link to the program, or removes it if `program` is undefined. */
export function linkCommand(directory, command, program) {
  const link = `${directory}/${command}`;
  if (program === undefined) return rmSync(link, { force: true });
  mkdirSync(directory, { recursive: true });
  // Another test run may be using the link, so replace it in one step.
  const draft = `${link}.${process.pid}`;
  // In a nested run, the program is this very link, so link to its target.
  symlinkSync(realpathSync(program), draft);
  renameSync(draft, link);
}
