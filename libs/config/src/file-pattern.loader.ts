import { readdir, realpath, stat } from 'node:fs/promises';
import { join, parse } from 'node:path';
import { alternatives, fileNamePattern, hasWildcard } from './file-pattern';

/** The existing paths that match a pattern, sorted. Unreadable folders are treated as empty. Source: Go `filepath.Glob`. */
export function filesMatching(pattern: string): Promise<string[]> {
  return matching(pattern, below);
}

/** The same with `**` for any number of folders, and `{one,another}`. Source: vmalert. */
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

/** A folder and all below it. `seen`: real paths, so that links do not lead to the same folder twice. */
async function foldersBelow(folder: string, seen: Set<string>): Promise<string[]> {
  const path = folder === '' ? '.' : folder;
  const [real, names] = await Promise.all([realpath(path), readdir(path)]).catch(() => [null, []] as const);
  if (real === null || seen.has(real)) return [];
  seen.add(real);
  const found = [folder];
  for (const name of [...names].sort()) {
    // Kubernetes creates links to the content of these folders.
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
