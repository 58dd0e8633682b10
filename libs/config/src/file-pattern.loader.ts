import { readdir, realpath, stat } from 'node:fs/promises';
import { dirname, join, parse, relative } from 'node:path';
import { quote } from '@tocsin/go/text/quote';
import { alternatives, fileNamePattern, hasWildcard } from './file-pattern';

/** Returns the sorted paths that match a glob. Unreadable directories count as empty. Source: Go's `filepath.Glob`. */
export function filesMatching(pattern: string): Promise<string[]> {
  return matching(pattern, below);
}

/** Returns the paths that match a glob, which may also use `**` and `{one,another}`. Source: vmalert. */
export async function filesMatchingDeep(pattern: string): Promise<string[]> {
  const found = await Promise.all(
    alternatives(pattern).map((path) =>
      matching(path, (folder, element) =>
        element === '**' ? foldersBelow(folder, new Set()) : below(folder, element),
      ),
    ),
  );
  return [...new Set(found.flat())];
}

async function matching(pattern: string, step: (folder: string, element: string) => Promise<string[]>) {
  const { root } = parse(pattern);
  const elements = pattern.slice(root.length).split('/');
  let found = [root];
  for (const element of elements.filter((text) => text !== '')) {
    const next = await Promise.all(found.map((folder) => step(folder, element)));
    found = next.flat();
  }
  return found;
}

/** Lists a directory and all its subdirectories. `seen` holds real paths, so that symlinks don't cause repeats. */
async function foldersBelow(folder: string, seen: Set<string>): Promise<string[]> {
  const path = folder === '' ? '.' : folder;
  const [real, names] = await Promise.all([realpath(path), readdir(path)]).catch(() => [null, []] as const);
  if (real === null || seen.has(real)) return [];
  seen.add(real);
  const found = [folder];
  for (const name of [...names].sort()) {
    // Kubernetes volumes have symlinks into these directories, so their files would be listed twice.
    if (!name.startsWith('..')) found.push(...(await foldersBelow(join(folder, name), seen)));
  }
  return found;
}

async function below(folder: string, element: string): Promise<string[]> {
  if (!hasWildcard(element)) {
    const path = join(folder, element);
    return stat(path).then(
      () => [path],
      () => [],
    );
  }
  const matches = fileNamePattern(element);
  const names = await readdir(folder === '' ? '.' : folder).catch(() => []);
  return names
    .filter((name) => matches.test(name))
    .sort()
    .map((name) => join(folder, name));
}

interface PatternUse {
  /** Matches the names of files that the user may have meant. */
  readonly similar: RegExp;
  /** The directory of the configuration file that contains the pattern. */
  readonly folder: string;
  /** Paths never to suggest: the configuration file itself, and the files that other patterns match. */
  readonly except: ReadonlySet<string>;
  /** Whether the configuration is meant for another machine, where outside directories may exist. */
  readonly isForOtherMachine: boolean;
}

/**
 * Why a pattern matches no file. An example of `may be intended` is a Helm chart's pattern for optional templates, in a
 * directory that holds other files.
 */
type Unmatched =
  { readonly kind: 'mistake'; readonly message: string } | { readonly kind: 'may be intended' | 'unknown' };

/** Decides whether a pattern that matches no file is a mistake, and if so, returns a message that explains it. */
export async function whyUnmatched(pattern: string, use: PatternUse): Promise<Unmatched> {
  const folder = fixedFolderOf(pattern);
  const names = await readdir(folder).catch(() => null);
  const message = `no file matches ${quote(pattern)}`;
  if (names === null) {
    const isOutside = relative(use.folder, folder).startsWith('..');
    if (use.isForOtherMachine && isOutside) return { kind: 'unknown' };
    return { kind: 'mistake', message: `${message}: there is no folder ${quote(folder)}` };
  }
  // Kubernetes creates hidden links.
  const visible = names.filter((name) => !name.startsWith('.'));
  const meant = visible.find((name) => use.similar.test(name) && !use.except.has(join(folder, name)));
  if (meant !== undefined) return { kind: 'mistake', message: `${message}, but there is ${quote(meant)}` };
  if (!hasWildcard(pattern) || visible.length === 0) return { kind: 'mistake', message };
  return { kind: 'may be intended' };
}

/** Returns the directory part of a pattern, up to the first wildcard. */
function fixedFolderOf(pattern: string): string {
  let folder = dirname(pattern);
  while (hasWildcard(folder)) folder = dirname(folder);
  return folder;
}
