import type { ConfigFile } from '@tocsin/api/health';
import type { ErrorLocation, ReloadStatus } from '@tocsin/api/reloads';

/** Errors in rule files have a space after the file, as in Prometheus. */
const POSITION = /: ?(\d{1,9}):\d{1,9}: /;

/**
 * Finds the first line of the form `FILE:LINE:COL: message`, or `FILE: LINE:COL: message` as in errors about rule
 * files. Returns null if there is none.
 */
export function findErrorLocation(errors: string): Omit<ErrorLocation, 'excerpt'> | null {
  for (const error of errors.split('\n')) {
    const match = POSITION.exec(error);
    // A position after other text is one in an expression or a template.
    if (match === null || error.slice(0, match.index).includes(': ')) continue;
    const message = error.slice(match.index + match[0].length);
    return { file: error.slice(0, match.index), line: Number(match[1]), message };
  }
  return null;
}

/**
 * The settings whose values an excerpt shows. This is a list of harmless names, not of secret ones, because the file is
 * invalid: a password may well be under a misspelled name.
 */
const PUBLIC_SETTINGS = new Set(
  `route routes receiver matchers continue group_by group_wait group_interval repeat_interval resolve_timeout name
  mute_time_intervals active_time_intervals source_matchers target_matchers equal send_resolved channel templates
  weekdays start_time end_time location steps after notify person schedule alert record expr for keep_firing_for
  interval severity job_name scrape_interval scrape_timeout evaluation_interval rule_files`.split(/\s+/),
);

const SETTING = /^([ \t-]*)(\w{1,40}):(?:[ \t]|$)/;
const MAX_LINE_LENGTH = 200;

/** Returns a line of a YAML file and its two neighbors, with `…` in place of everything that could be a secret. */
export function buildExcerpt(fileText: string, line: number): ErrorLocation['excerpt'] {
  const firstLine = Math.max(1, line - 1);
  const lines = fileText.trimEnd().split(/\r?\n/);
  const shown = lines.slice(firstLine - 1, line + 1);
  return shown.map((text, index) => ({ line: firstLine + index, text: hideSecrets(text.slice(0, MAX_LINE_LENGTH)) }));
}

function hideSecrets(line: string): string {
  const [code = ''] = line.split(/(?:^|\s)#/);
  if (code.trim() === '') return '';
  const [start, indentation = '', name = ''] = SETTING.exec(code) ?? [];
  if (start === undefined) return `${/^[ \t]*(?:- )?/.exec(code)?.[0] ?? ''}…`;
  const value = code.slice(start.length).trim();
  // In a map that is written in braces, other settings can follow on the same line.
  const innerNames = Array.from(value.matchAll(/(?<!\w)(\w+)["']?:[\s"'[{]/g), ([, inner = '']) => inner);
  const isPublic = [name, ...innerNames].every((one) => PUBLIC_SETTINGS.has(one));
  return value === '' || isPublic ? code.trimEnd() : `${indentation}${name}: …`;
}

/** Describes a loaded file for the health API, and marks it if an error of the last reload names it. */
export function toConfigFile(path: string, summary: string, { loadedAt, failure }: ReloadStatus): ConfigFile {
  const errors = failure?.error.split('\n') ?? [];
  return { path, summary, loadedAt, hasError: errors.some((error) => error.startsWith(`${path}:`)) };
}
