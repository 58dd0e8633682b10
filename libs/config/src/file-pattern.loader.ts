import { readdir, realpath, stat } from 'node:fs/promises';
import { dirname, join, parse, relative } from 'node:path';
import { unique } from '@tocsin/common/collections';
import { quote } from '@tocsin/go/text/quote';
import { expandBraces, compileFileNamePattern, hasWildcard } from './file-pattern';

/** Returns the sorted paths that match a glob. Unreadable directories count as empty. Source: Go's `filepath.Glob`. */
export function globFiles(pattern: string): Promise<string[]> {
  return walkPattern(pattern, matchChildren);
}

/** Returns the paths that match a glob, which may also use `**` and `{one,another}`. Source: vmalert. */
export async function globFilesDeep(pattern: string): Promise<string[]> {
  const found = await Promise.all(
    expandBraces(pattern).map((path) =>
      walkPattern(path, (directory, element) =>
        element === '**' ? listDirectoriesRecursively(directory, new Set()) : matchChildren(directory, element),
      ),
    ),
  );
  return unique(found.flat());
}

async function walkPattern(pattern: string, step: (directory: string, element: string) => Promise<string[]>) {
  const { root } = parse(pattern);
  const elements = pattern.slice(root.length).split('/');
  let found = [root];
  for (const element of elements.filter((text) => text !== '')) {
    const next = await Promise.all(found.map((directory) => step(directory, element)));
    found = next.flat();
  }
  return found;
}

/** Lists a directory and all its subdirectories. `seen` holds real paths, so that symlinks don't cause repeats. */
async function listDirectoriesRecursively(directory: string, seen: Set<string>): Promise<string[]> {
  const path = directory === '' ? '.' : directory;
  const [real, names] = await Promise.all([realpath(path), readdir(path)]).catch(() => [null, []] as const);
  if (real === null || seen.has(real)) return [];
  seen.add(real);
  const found = [directory];
  for (const name of [...names].sort()) {
    // Skip Kubernetes's `..data` directories. A mounted volume also links to their files, which would appear twice.
    if (!name.startsWith('..')) found.push(...(await listDirectoriesRecursively(join(directory, name), seen)));
  }
  return found;
}

async function matchChildren(directory: string, element: string): Promise<string[]> {
  if (!hasWildcard(element)) {
    const path = join(directory, element);
    return stat(path).then(
      () => [path],
      () => [],
    );
  }
  const matches = compileFileNamePattern(element);
  const names = await readdir(directory === '' ? '.' : directory).catch(() => []);
  return names
    .filter((name) => matches.test(name))
    .sort()
    .map((name) => join(directory, name));
}

interface PatternUse {
  /** Matches the names of files that the user may have meant. */
  readonly similar: RegExp;
  /** The directory of the configuration file that contains the pattern. */
  readonly directory: string;
  /** Paths never to suggest: the configuration file itself, and the files that other patterns match. */
  readonly except: ReadonlySet<string>;
  /** Whether the configuration will run on another machine, where directories that are missing here may exist. */
  readonly isForOtherMachine: boolean;
}

/**
 * The diagnosis for a file pattern that matches nothing. `may be intended` means that the directory holds only
 * unrelated files, as when a Helm chart always configures a pattern for optional templates.
 */
type Unmatched =
  | { readonly kind: 'mistake'; readonly message: string }
  | { readonly kind: 'may be intended' | 'unknown' };

/** Decides whether a pattern that matches no file is a mistake, and if so, returns a message that explains it. */
export async function diagnoseUnmatchedPattern(pattern: string, use: PatternUse): Promise<Unmatched> {
  const directory = getFixedDirectory(pattern);
  const names = await readdir(directory).catch(() => null);
  const message = `no file matches ${quote(pattern)}`;
  if (names === null) {
    const isOutside = relative(use.directory, directory).startsWith('..');
    if (use.isForOtherMachine && isOutside) return { kind: 'unknown' };
    return { kind: 'mistake', message: `${message}: there is no directory ${quote(directory)}` };
  }
  // Ignore hidden entries, such as the `..data` links that Kubernetes creates in mounted volumes.
  const visible = names.filter((name) => !name.startsWith('.'));
  const meant = visible.find((name) => use.similar.test(name) && !use.except.has(join(directory, name)));
  if (meant !== undefined) return { kind: 'mistake', message: `${message}, but there is ${quote(meant)}` };
  if (!hasWildcard(pattern) || visible.length === 0) return { kind: 'mistake', message };
  return { kind: 'may be intended' };
}

/** Returns the directory part of a pattern, up to the first wildcard. */
function getFixedDirectory(pattern: string): string {
  let directory = dirname(pattern);
  while (hasWildcard(directory)) directory = dirname(directory);
  return directory;
}
