import { buffer } from 'node:stream/consumers';
import { decodeFileText } from '@tocsin/config/file-text';
import { readTextFile } from '@tocsin/config/text-file.loader';

/** The argument for the standard input. */
export const STANDARD_INPUT = '-';

/** Reads a text file or the standard input. Throws as `readTextFile` does. */
export async function readInput(file: string): Promise<string> {
  return file === STANDARD_INPUT ? decodeFileText(await buffer(process.stdin)) : readTextFile(file);
}

export function describeInput(file: string): string {
  return file === STANDARD_INPUT ? 'standard input' : file;
}
