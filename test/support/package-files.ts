import { globSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** The system, then the directory into which `npm test` unpacks the packages that the system lacks. */
const ROOTS = ['/', process.env['TOCSIN_TEST_UNPACKED']].filter((root) => root !== undefined);

/** Returns the absolute paths of a package's files, the system's first. The pattern is a glob without a leading slash. */
export function findPackageFiles(pattern: string): string[] {
  return ROOTS.flatMap((cwd) => globSync(pattern, { cwd }).map((path) => join(cwd, path)));
}

/** The environment in which any `python3` finds Debian's Python packages. */
export const PYTHON_ENV = { PYTHONPATH: findPackageFiles('usr/lib/python3/dist-packages').join(delimiter) };
