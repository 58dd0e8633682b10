import { fileReason } from '@tocsin/common/errors/input-errors';
import { readTextFileSync } from '@tocsin/config/text-file.loader';
import { UsageError } from './command';

/** Files nested deeper than this must include themselves. */
const MAX_DEPTH = 20;

/** Replaces an argument `@file` by the lines of that file, except those that begin with `#`. Arguments after `--` stay as
 *  they are. Source: kingpin, which parses Alertmanager's flags. */
export function expandArgs(argv: readonly string[], depth = 0): readonly string[] {
  const end = argv.indexOf('--');
  const flags = end < 0 ? argv : argv.slice(0, end);
  const expanded = flags.flatMap((arg) => (arg.startsWith('@') ? argsOf(arg.slice(1), depth) : [arg]));
  return end < 0 ? expanded : [...expanded, ...argv.slice(end)];
}

function argsOf(file: string, depth: number): readonly string[] {
  if (file === '') throw new UsageError('expected @ file to expand arguments from');
  if (depth >= MAX_DEPTH) throw new UsageError(`arguments file "${file}" includes itself`);
  let text: string;
  try {
    text = readTextFileSync(file);
  } catch (error) {
    throw new UsageError(`failed to open arguments file "${file}": ${fileReason(error)}`);
  }
  const lines = text.replace(/\r?\n$/, '').split(/\r?\n/);
  return expandArgs(
    lines.filter((line) => !line.startsWith('#')),
    depth + 1,
  );
}
