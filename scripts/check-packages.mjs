// Checks that each project declares the packages that it imports, at the versions that the root pins, which Knip doesn't
// check. `--fix` (`npm run sync-packages`) updates the projects' package.json files and package-lock.json instead.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import rootManifest from '../package.json' with { type: 'json' };
import { deriveDependencies, describeDifferences } from './lib/declared-packages.mjs';
import { fail, root } from './lib/process.mjs';

const shouldFix = process.argv.includes('--fix');
const read = (path) => readFileSync(root + path, 'utf8');
const lock = JSON.parse(read('package-lock.json'));
const problems = [];

for (const directory of globSync(rootManifest.workspaces, { cwd: root }).sort()) {
  const path = `${directory}/package.json`;
  const manifest = JSON.parse(read(path));
  const expected = scanProject(directory, manifest.name);
  if (shouldFix) {
    writeJson(path, withDependencies(manifest, expected));
    // The root already has these versions, so nothing else in the lock file changes.
    lock.packages[directory] &&= withDependencies(lock.packages[directory], expected);
  } else {
    problems.push(...describeDifferences(manifest, expected).map((text) => `${path}: ${text}`));
  }
}
if (shouldFix) writeJson('package-lock.json', lock);

if (problems.length > 0)
  fail(`${problems.join('\n')}\n\n\`npm run sync-packages\` updates the projects' package.json files.`);

/** Returns the dependencies of a project, and reports those that the root does not list. */
function scanProject(directory, name) {
  const exclude = ['**/node_modules', '**/testdata'];
  const paths = globSync(`${directory}/**/*.{ts,tsx,mjs,cjs}`, { cwd: root, exclude });
  const files = paths.map((path) => ({ path, source: read(path) }));
  const expected = deriveDependencies(name, files, rootManifest);
  for (const unknown of expected.unknown) {
    problems.push(`${directory} imports "${unknown}"; add it to the package.json in the root first`);
  }
  return expected;
}

function withDependencies(manifest, expected) {
  const updated = { ...manifest };
  for (const section of ['dependencies', 'devDependencies']) {
    delete updated[section];
    if (Object.keys(expected[section]).length > 0) updated[section] = expected[section];
  }
  return updated;
}

function writeJson(path, value) {
  writeFileSync(root + path, `${JSON.stringify(value, null, 2)}\n`);
}
