// Builds the packages that are plain archives: the Linux tarball and the npm package.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { root } from '../lib/process.mjs';
import { commitTime } from '../lib/revision.mjs';
import { copyProgram, runtimeDependencies } from './application.mjs';

/** The GNU tar options that make the archive reproducible. */
const REPRODUCIBLE_OPTIONS = [
  '--sort=name',
  '--owner=0',
  '--group=0',
  '--numeric-owner',
  '--mode=u+rw,go=rX',
  `--mtime=@${commitTime()}`,
];

/**
 * Packs the application into `tocsin-VERSION-linux-ARCHITECTURE.tar.gz`, whose directory contains the command `tocsin`.
 */
export async function buildArchive(application, architecture, output) {
  const name = `tocsin-${manifest.version}-linux-${architecture}`;
  const path = `${output}/${name}.tar.gz`;
  symlinkSync('bin/tocsin', `${application}/tocsin`);
  // `flags=r` keeps the transform from rewriting the targets of symbolic links.
  const names = ['--transform', `flags=r;s,^\\.,${name},`];
  const target = ['--use-compress-program=gzip -n', '-cf', path];
  execFileSync('tar', [...REPRODUCIBLE_OPTIONS, ...names, ...target, '-C', application, '.']);
  return path;
}

/** Packs the program into `tocsin-VERSION.tgz`. npm installs the packages that are not bundled, for any platform. */
export async function buildNpmPackage(scratch, output) {
  const directory = join(scratch, 'npm');
  mkdirSync(`${directory}/bin`, { recursive: true });
  copyFileSync(`${root}bin/tocsin`, `${directory}/bin/tocsin`);
  copyFileSync(`${root}packaging/npm/README.md`, `${directory}/README.md`);
  copyProgram(directory);
  const { name, version, description, license, engines, bin } = manifest;
  const dependencies = runtimeDependencies();
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: path } = process.env;
  // npm accepts a package with provenance only if it names the repository that publishes it.
  const repository = path && { type: 'git', url: `git+${server}/${path}.git` };
  const content = { name, version, description, license, repository, engines, bin, dependencies };
  const text = JSON.stringify(content, null, 2);
  writeFileSync(`${directory}/package.json`, `${text}\n`);
  execFileSync('npm', ['pack', directory, '--pack-destination', output, '--silent'], { cwd: scratch, stdio: 'pipe' });
  rmSync(directory, { recursive: true });
  return `${output}/${name}-${version}.tgz`;
}
