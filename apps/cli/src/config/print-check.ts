import { formatFindings, type YamlFinding } from '@tocsin/config/yaml-document';
import type { Console } from '../command-line/command';

/** Prints that a file has failed the check, and why. */
export function printFailure(file: string, error: string, console: Console): void {
  console.out(`Checking '${file}'  FAILED\n\n`);
  console.err(`${error}\n`);
}

/** Prints each warning with its position in the file. */
export function printWarnings(file: string, warnings: readonly YamlFinding[], console: Console): void {
  for (const warning of warnings) {
    console.err(`${formatFindings(file, [{ ...warning, message: `warning: ${warning.message}` }])}\n`);
  }
}
