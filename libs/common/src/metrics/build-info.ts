import type { TextMap } from '@tocsin/go/maps';

/** Version and platform, for `*_build_info` and the API. */
export abstract class BuildInfo {
  abstract readonly version: string;
  abstract readonly revision: string;
  abstract readonly branch: string;
  abstract readonly buildUser: string;
  abstract readonly buildDate: string;
  /** The Node.js version, such as `node24.23.0`. */
  abstract readonly runtime: string;
  abstract readonly platform: string;
  abstract readonly arch: string;
}

/** The labels of `*_build_info`. They keep their Go names because existing dashboards expect them. */
export const BUILD_INFO_LABELS = ['version', 'revision', 'branch', 'goversion', 'goos', 'goarch'] as const;

/** Go's names for platforms and architectures, keyed by the Node.js names. */
const goNames: TextMap = { x64: 'amd64', ia32: '386', win32: 'windows' };

/** Returns the label values for `*_build_info`. `goversion` holds the Node.js version. */
export function toBuildInfoLabels(build: BuildInfo): Record<(typeof BUILD_INFO_LABELS)[number], string> {
  const { version, revision, branch, runtime, platform, arch } = build;
  return {
    version,
    revision,
    branch,
    goversion: runtime,
    goos: goNames[platform] ?? platform,
    goarch: goNames[arch] ?? arch,
  };
}
