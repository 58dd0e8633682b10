import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { decodeFileText } from './file-text';

/** Reads a UTF-8 or UTF-16 file. Pass anything that it throws to `describeFileError` to get a readable reason. */
export async function readTextFile(file: string): Promise<string> {
  return decodeFileText(await readFile(file));
}

/** Reads a file as `readTextFile` does, but synchronously. */
export function readTextFileSync(file: string): string {
  return decodeFileText(readFileSync(file));
}
