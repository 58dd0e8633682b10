import type { Console } from '../command-line/command';
import { printFailure, printWarnings } from './print-check';

/** Returns whether a text has a section that only an access file has. */
export function isAccessFile(text: string): boolean {
  return /^(?:roles|tokens|anonymous|openid|proxy|silences):/m.test(text) && !/^(?:route|kind):/m.test(text);
}

/**
 * Checks the text of an `--access.file`, prints the result, and returns whether it is valid. The client secret and the
 * server's flags aren't checked, because they are usually on another machine.
 */
export async function checkAccessFile(file: string, text: string, console: Console): Promise<boolean> {
  const { parseAccessConfig } = await import('@tocsin/http/server/access/access-config.loader');
  const loaded = parseAccessConfig(text, file, { signsIn: false, hasExternalUrl: false });
  if (!loaded.ok) {
    printFailure(file, loaded.error, console);
    return false;
  }
  const { rules, tokenNamesByHash } = loaded.config;
  console.out(`Checking '${file}'  SUCCESS\nFound:\n - ${rules.length} roles\n - ${tokenNamesByHash.size} tokens\n\n`);
  printWarnings(file, loaded.warnings, console);
  return true;
}
