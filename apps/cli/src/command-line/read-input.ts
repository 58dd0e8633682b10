import { buffer } from 'node:stream/consumers';
import { decodeFileText } from '@tocsin/config/file-text';
import { readTextFile } from '@tocsin/config/text-file.loader';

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
