import { quote } from '@tocsin/go/text/quote';
import { readdir } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { hasWildcard } from './file-pattern';

export interface PatternUse {
  /** Names of files that could have been meant. */
  readonly similar: RegExp;
  /** The folder of the configuration with the pattern. */
  readonly folder: string;
  /** Paths of files that are not meant: the configuration itself, and those that other patterns match. */
  readonly except: ReadonlySet<string>;
  /** The configuration is checked for another machine, on which folders outside of `folder` may exist. */
  readonly isForOtherMachine: boolean;
}

/** Why a pattern matches no file. `may be intended`: for example, charts have patterns for templates that few users add, in a folder
 *  with other files. */
export type Unmatched =
  { readonly kind: 'mistake'; readonly message: string } | { readonly kind: 'may be intended' | 'unknown' };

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

/** The folder up to the first wildcard. */
function fixedFolderOf(pattern: string): string {
  let folder = dirname(pattern);
  while (hasWildcard(folder)) folder = dirname(folder);
  return folder;
}
