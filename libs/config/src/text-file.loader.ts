import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { fileText } from './file-text';

/** Reads a text file. `fileReason` turns what it throws into words, also if the file is not UTF-8. */
export async function readTextFile(file: string): Promise<string> {
  return fileText(await readFile(file));
}

export function readTextFileSync(file: string): string {
  return fileText(readFileSync(file));
}
