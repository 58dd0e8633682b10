import { type BuildInfo } from '@tocsin/common/metrics/build-info';
import type { RunCommand } from './command';

/** Defined by the build. Branch and revision are empty if they are unknown. */
declare const TOCSIN_BUILD: Pick<BuildInfo, 'version' | 'branch' | 'revision'>;

const BUILT = typeof TOCSIN_BUILD === 'undefined' ? { version: 'dev', branch: '', revision: '' } : TOCSIN_BUILD;

/** Tocsin's version, or `dev` when it runs from source without a build. */
export const VERSION = BUILT.version;

export const BUILD: BuildInfo = {
  ...BUILT,
  buildUser: '',
  buildDate: '',
  runtime: `node${process.versions.node}`,
  platform: process.platform,
  arch: process.arch,
};

/** Returns the output of `tocsin --version`, in Prometheus's format. */
export function formatVersion(build: BuildInfo): string {
  const { version, branch, revision, buildUser, buildDate, runtime, platform, arch } = build;
  const known = (text: string): string => text || 'unknown';
  return [
    `tocsin, version ${version} (branch: ${known(branch)}, revision: ${known(revision)})`,
    `  build user:       ${known(buildUser)}`,
    `  build date:       ${known(buildDate)}`,
    `  runtime:          ${runtime}`,
    `  platform:         ${platform}/${arch}`,
    '',
  ].join('\n');
}

/** Runs `tocsin version`. */
export const printVersion: RunCommand = async (_flags, _args, console) => {
  console.out(formatVersion(BUILD));
  return 0;
};
