import { readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { unique } from '@tocsin/common/collections';
import { globFilesDeep } from '@tocsin/config/file-pattern.loader';
import { isDirectory, listLocalRuleFiles } from '../rules/rule-texts.loader';

const MAX_FILES = 100;
const MAX_FILE_BYTES = 1_000_000;

/** Matches `alert: NAME` in block or flow style, with or without quotes, but not in a comment. */
const ALERT_FIELD = /(?:^[ \t]*(?:- +)?|[{,] *)alert: *["']?([^\s"',}]+)/gm;

/**
 * Looks for a file that has a rule for `alertname`, but that none of the local `patterns` matches. It searches the
 * directories of the patterns and of the configuration file. Returns null if there is no such file.
 */
export async function findUnlistedRuleFile(
  alertname: string,
  patterns: readonly string[],
  configFile: string | null,
): Promise<string | null> {
  const paths = configFile === null ? patterns : [...patterns, configFile];
  const directories = await Promise.all(paths.map(async (path) => ((await isDirectory(path)) ? path : dirname(path))));
  const nearby = await globAll(unique(directories).map((directory) => join(directory, '*.{yml,yaml,rules}')));
  const listed = new Set(await listLocalRuleFiles(patterns));
  const unlisted = [...nearby].filter((file) => !listed.has(file));
  for (const file of unlisted.slice(0, MAX_FILES)) {
    const text = await readSmallFile(file).catch(() => '');
    const names = Array.from(text.matchAll(ALERT_FIELD), ([, name]) => name);
    if (names.includes(alertname)) return file;
  }
  return null;
}

async function globAll(patterns: readonly string[]): Promise<Set<string>> {
  const matches = await Promise.all(patterns.map(globFilesDeep));
  return new Set(matches.flat());
}

/** Returns '' for a large file, and for anything but a regular file. */
async function readSmallFile(file: string): Promise<string> {
  const stats = await stat(file);
  return stats.isFile() && stats.size <= MAX_FILE_BYTES ? readFile(file, 'utf8') : '';
}
