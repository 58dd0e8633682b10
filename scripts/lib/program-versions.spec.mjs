import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { delimiter } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { pinVersions } from './programs.mjs';

afterEach(() => vi.unstubAllEnvs());

/** Returns a directory with a command `peer` that prints this version. */
function installPeer(version) {
  const directory = testDirectory();
  writeFileSync(`${directory}/peer`, `#!/bin/sh\necho 'peer, version ${version} (branch: main)'\n`, { mode: 0o755 });
  return directory;
}

describe('pinVersions', () => {
  const programs = [{ commands: ['peer'], version: '0.25' }];

  it('links to the expected version even if others come first on the PATH, and unlinks it once it is gone', () => {
    const pinned = testDirectory();
    const others = [installPeer('0.34.1'), installPeer('0.250.0')];
    vi.stubEnv('PATH', [...others, installPeer('0.25.0')].join(delimiter));
    pinVersions(programs, pinned);
    // A nested run has the links on its PATH.
    vi.stubEnv('PATH', pinned);
    pinVersions(programs, pinned);
    expect(execFileSync(`${pinned}/peer`, { encoding: 'utf8' })).toContain('version 0.25.0');

    vi.stubEnv('PATH', others.join(delimiter));
    pinVersions(programs, pinned);
    expect(() => execFileSync(`${pinned}/peer`)).toThrow('ENOENT');
  });
});
