import { buffer } from 'node:stream/consumers';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { decodeFileText } from '@tocsin/config/file-text';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { UsageError } from './command';

/** The file name that means "read standard input". */
export const STANDARD_INPUT = '-';

/** Reads a text file or the standard input. Throws as `readTextFile` does. */
export async function readInput(file: string): Promise<string> {
  return file === STANDARD_INPUT ? decodeFileText(await buffer(process.stdin)) : readTextFile(file);
}

/** Returns the name of an input file for messages: its path, or "standard input" for `-`. */
export function describeInput(file: string): string {
  return file === STANDARD_INPUT ? 'standard input' : file;
}

/** Returns a handler for `catch` that reports why a file cannot be read as a `UsageError`. */
export function failToRead(file: string): (error: unknown) => never {
  return (error) => {
    throw new UsageError(`cannot read ${file}: ${describeFileError(error)}`);
  };
}
