// Collects the license texts of the packages that a release contains.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { root } from '../lib/process.mjs';
import { isInProgram } from './sbom.mjs';

/** Source files that start with a license, by the path of a package that has no license file. */
const LICENSE_HEADERS = { 'node_modules/@bufbuild/protobuf': ['dist/esm/index.js', 'dist/esm/wire/varint.js'] };

/**
 * Returns the licenses of the program's packages and of the web UI as Markdown. Packages with the same license text share
 * a section. Node.js is left out, because it ships with a file of its own. Throws if `LICENSE_HEADERS` is out of date.
 *
 * @param lock The content of package-lock.json.
 * @param {string} uiLicenses The text of dist/ui/licenses.md.
 */
export function collectLicenses(lock, uiLicenses) {
  const namesByText = new Map();
  for (const [path, entry] of Object.entries(lock.packages)) {
    const name = path.replace(/^.*node_modules\//, '');
    if (!isInProgram(path, entry) || name.startsWith('node-linux-')) continue;
    // Native code is installed only for this machine, and has the license of the package that loads it.
    const source = entry.cpu === undefined ? path : findLoaderPath(lock, name);
    const text =
      readLicenseFiles(source) ?? readLicenseHeaders(source) ?? `${entry.license} (the package contains no text)`;
    namesByText.set(text, [...(namesByText.get(text) ?? []), `${name} ${entry.version}`]);
  }
  const sections = [...namesByText].map(([text, names]) => `## ${names.join(', ')}\n\n${text.trim()}\n`);
  return `# Licenses of packages in the program\n\n${sections.join('\n')}\n# Web UI\n\n${uiLicenses}`;
}

/** Returns the path of the package that has `name` as an optional dependency. */
function findLoaderPath({ packages }, name) {
  return Object.keys(packages).find((path) => packages[path].optionalDependencies?.[name] !== undefined);
}

/** Returns the text of a package's license files. Null if it has none, or is optional and not installed. */
function readLicenseFiles(path) {
  const directory = `${root}${path}`;
  if (!existsSync(directory)) return null;
  const names = readdirSync(directory).filter((name) => /^(license|licence|copying|notice)/i.test(name));
  return names.length > 0 ? names.map((name) => readFileSync(`${directory}/${name}`, 'utf8')).join('\n') : null;
}

/** Returns the licenses that `LICENSE_HEADERS` lists for a package, if any. Throws if a file doesn't start with one. */
function readLicenseHeaders(path) {
  const headers = LICENSE_HEADERS[path]?.map((file) => {
    const [header] = /^\/\/ Copyright.*\n(?:\/\/.*\n)*/.exec(readFileSync(`${root}${path}/${file}`, 'utf8')) ?? [];
    if (header === undefined) throw new Error(`${path}/${file} doesn't start with a license; update LICENSE_HEADERS`);
    return header.replace(/^\/\/ ?/gm, '');
  });
  return headers?.join('\n');
}
