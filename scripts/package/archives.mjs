// The packages that are plain archives: the application for Linux, and the package for npm.
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../lib/process.mjs';
import { commitTime } from '../lib/revision.mjs';
import { copyProgram, manifest, runtimeDependencies } from './application.mjs';

/** Options of GNU tar, so that the same files give the same archive. */
const SAME_EACH_TIME = [
  '--sort=name',
  '--owner=0',
  '--group=0',
  '--numeric-owner',
  '--mode=u+rw,go=rX',
  `--mtime=@${commitTime()}`,
];

/** Packs the application into `tocsin-VERSION-linux-ARCHITECTURE.tar.gz`, whose folder contains the command `tocsin`. */
export async function buildArchive(application, architecture, output) {
  const name = `tocsin-${manifest.version}-linux-${architecture}`;
  const path = `${output}/${name}.tar.gz`;
  symlinkSync('bin/tocsin', `${application}/tocsin`);
  // `flags=r`: links keep their targets.
  const names = ['--transform', `flags=r;s,^\\.,${name},`];
  const target = ['--use-compress-program=gzip -n', '-cf', path];
  execFileSync('tar', [...SAME_EACH_TIME, ...names, ...target, '-C', application, '.']);
  return path;
}

/** Packs the program into `tocsin-VERSION.tgz`. npm installs the packages that are not bundled, for any platform. */
export async function buildNpmPackage(scratch, output) {
  const folder = join(scratch, 'npm');
  mkdirSync(`${folder}/bin`, { recursive: true });
  copyFileSync(`${root}bin/tocsin`, `${folder}/bin/tocsin`);
  copyFileSync(`${root}packaging/npm/README.md`, `${folder}/README.md`);
  copyProgram(folder);
  const { name, version, description, license, engines, bin } = manifest;
  const dependencies = runtimeDependencies();
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: path } = process.env;
  // npm accepts a package with provenance only if it names the repository that publishes it.
  const repository = path && { type: 'git', url: `git+${server}/${path}.git` };
  const content = { name, version, description, license, repository, engines, bin, dependencies };
  const text = JSON.stringify(content, null, 2);
  writeFileSync(`${folder}/package.json`, `${text}\n`);
  execFileSync('npm', ['pack', folder, '--pack-destination', output, '--silent'], { cwd: scratch, stdio: 'pipe' });
  rmSync(folder, { recursive: true });
  return `${output}/${name}-${version}.tgz`;
}
