// Works out which packages a project's package.json has to declare.
import { isBuiltin } from 'node:module';
import ts from 'typescript';

const WORKSPACE_SCOPE = '@tocsin/';

/** Files that stay out of the build. */
const DEVELOPMENT_FILE = /\.(spec|contract)\.\w+$|\/testing\/|\/fake-[^/]+$|\.config\.ts$/;

/** Returns the names of the packages that a source text imports, without Node's own modules. */
export function listImportedPackages(source) {
  const { importedFiles } = ts.preProcessFile(source, true, true);
  const specifiers = importedFiles.map(({ fileName }) => fileName);
  const packages = specifiers.filter((specifier) => !specifier.startsWith('.') && !isBuiltin(specifier));
  return packages.map((specifier) => /^(@[^/]+\/)?[^/?]+/.exec(specifier)[0]);
}

/**
 * Returns the sections that a project's package.json should have, each sorted by name.
 *
 * The root's package.json decides the versions, so that the repository has one version of each package. A package is among
 * `dependencies` if built code imports it and the root does not list it under `devDependencies`.
 *
 * @param {string} projectName Such as `@tocsin/labels`.
 * @param {{ path: string, source: string }[]} files
 * @param {{ dependencies: Record<string, string>, devDependencies: Record<string, string> }} rootManifest
 * @returns {{ dependencies: Record<string, string>, devDependencies: Record<string, string>, unknown: string[] }} `unknown` has the
 *   imported packages that the root does not list.
 */
export function deriveDependencies(projectName, files, rootManifest) {
  const imported = new Set();
  const importedByBuiltCode = new Set();
  for (const { path, source } of files) {
    for (const name of listImportedPackages(source)) {
      imported.add(name);
      if (!DEVELOPMENT_FILE.test(path)) importedByBuiltCode.add(name);
    }
  }
  imported.delete(projectName);

  const versions = { ...rootManifest.dependencies, ...rootManifest.devDependencies };
  const result = { dependencies: {}, devDependencies: {}, unknown: [] };
  for (const name of [...imported].sort((a, b) => a.localeCompare(b, 'en'))) {
    const version = name.startsWith(WORKSPACE_SCOPE) ? '*' : versions[name];
    const isDependency = importedByBuiltCode.has(name) && !(name in rootManifest.devDependencies);
    if (version === undefined) result.unknown.push(name);
    else if (isDependency) result.dependencies[name] = version;
    else result.devDependencies[name] = version;
  }
  return result;
}

/** Returns a sentence for each entry in which a package.json differs from what `deriveDependencies` returned. */
export function describeDifferences(manifest, expected) {
  const differences = [];
  for (const section of ['dependencies', 'devDependencies']) {
    const declared = manifest[section] ?? {};
    for (const [name, version] of Object.entries(expected[section])) {
      if (declared[name] !== version) differences.push(`${section} should have "${name}": "${version}"`);
    }
    for (const name of Object.keys(declared)) {
      if (!(name in expected[section])) differences.push(`${section} should not have "${name}"`);
    }
  }
  return differences;
}
