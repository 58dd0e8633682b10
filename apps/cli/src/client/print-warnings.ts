import { isRecord } from '@tocsin/common/json';
import type { Console } from '../command-line/command';
import { stripControlCharacters } from '../command-line/text-output';

/** Prints the `warnings` of a parsed response to standard error, if it has any. */
export function printWarnings(response: unknown, console: Console): void {
  const warnings = isRecord(response) ? response['warnings'] : undefined;
  if (!Array.isArray(warnings)) return;
  for (const warning of warnings) console.err(`tocsin: warning: ${stripControlCharacters(String(warning))}\n`);
}
