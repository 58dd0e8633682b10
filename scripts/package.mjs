// `npm run package`: builds the packages of this version into packages/. docs/install.md shows how to install them.
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import manifest from '../package.json' with { type: 'json' };
import { root } from './lib/process.mjs';
import { build } from './lib/setup.mjs';
import { assembleApplication, ARCHITECTURES, writeSbom } from './package/application.mjs';
import { buildArchive, buildNpmPackage } from './package/archives.mjs';
import { buildDebianPackage } from './package/debian.mjs';

await build();

const output = `${root}packages`;
const scratch = mkdtempSync(join(tmpdir(), 'tocsin-package-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
rmSync(output, { recursive: true, force: true });
mkdirSync(output);

const sbom = `${output}/tocsin-${manifest.version}.cdx.json`;
writeSbom(sbom);
report(sbom);
report(await buildNpmPackage(scratch, output));
for (const architecture of chosenArchitectures()) {
  const application = join(scratch, architecture);
  await assembleApplication(application, architecture);
  report(await buildDebianPackage(application, architecture, output, `${root}bin/tocsin`));
  report(await buildArchive(application, architecture, output));
}

/** Returns the architecture given as `--arch=x64`, or all of them by default. */
function chosenArchitectures() {
  const [, only] = /^--arch=(.*)$/.exec(process.argv[2] ?? '') ?? [];
  if (only === undefined) return ARCHITECTURES;
  if (!ARCHITECTURES.includes(only)) throw new Error(`--arch: expected ${ARCHITECTURES.join(' or ')}, got '${only}'`);
  return [only];
}

function report(path) {
  console.log(`${relative(process.cwd(), path)}  ${(statSync(path).size / 1e6).toFixed(1)} MB`);
}
