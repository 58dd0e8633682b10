import { describeFileError } from '@tocsin/common/errors/input-errors';
import { readTextFileSync } from '@tocsin/config/text-file.loader';
import { UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';

/** A bearer token of the user. */
export interface Token {
  readonly value: string;
  /** The flag or variable that gave it, for error messages. */
  readonly source: string;
}

/**
 * Returns the token from `--token`, the token file, or `TOCSIN_TOKEN`, in that order. Null if none of them is set.
 * Throws a `UsageError` if the file is unreadable or the token is malformed.
 */
export function readToken(flags: FlagValues): Token | null {
  if (flags.isOnCommandLine('token')) return parseToken(flags.text('token'), '--token');
  const file = flags.text('token-file');
  if (file !== '') return parseToken(readTokenFile(file), `--token-file ${file}`);
  return flags.isSet('token') ? parseToken(flags.text('token'), 'TOCSIN_TOKEN') : null;
}

function readTokenFile(file: string): string {
  try {
    return readTextFileSync(file);
  } catch (error) {
    throw new UsageError(`--token-file ${file}: ${describeFileError(error)}`);
  }
}

/** Takes the first line, so that the whole output of `tocsin token` works too. */
function parseToken(text: string, source: string): Token {
  const [firstLine = ''] = text.split('\n', 1);
  const value = firstLine.trim();
  if (/^[!-~]+$/.test(value)) return { value, source };
  throw new UsageError(`${source}: expected a token without spaces, such as the first line that 'tocsin token' prints`);
}
