import { rmSync } from 'node:fs';
import { findPackageFiles } from './package-files';

/** Where Alpine, Fedora and Debian put libfaketime. */
const LIBRARY = 'usr/{lib,lib64,lib/*}/faketime/libfaketime.so.1';

/**
 * Returns environment variables that shift a process's wall clock by this many seconds. As with NTP, its monotonic
 * clock is unaffected.
 */
export function clockOffBy(seconds: number): Record<string, string> {
  const [library] = findPackageFiles(LIBRARY);
  if (library === undefined) throw new Error('libfaketime is missing: install Debian package "libfaketime"');
  return {
    LD_PRELOAD: library,
    FAKETIME: `${seconds < 0 ? '-' : '+'}${Math.abs(seconds)}s`,
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
  };
}

/** Removes the files that the library leaves behind if its process is killed. */
export function removeFakeTimeFiles(pid: number): void {
  for (const name of ['faketime_shm', 'sem.faketime_sem']) rmSync(`/dev/shm/${name}_${pid}`, { force: true });
}
