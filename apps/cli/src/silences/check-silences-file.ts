import { REPEAT } from '@tocsin/api/silences';
import { findCronWarning } from '@tocsin/common/time/cron-schedule';
import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { formatFinding, formatFindings, type InvalidYaml, type YamlPath } from '@tocsin/config/yaml-document';
import type { Result } from '@tocsin/go/failure';
import type { Console } from '../command-line/command';
import { createSilencesFileDecoder, type SilencesFile } from './silences-file.schema';

/** Formats a message as `FILE:LINE:COLUMN: message`, with the position of the value at `path`. */
type Locate = (path: YamlPath, message: string) => string;

/** Parses a file for `tocsin silence apply`, and prints its errors and warnings. Returns null if it has errors. */
export function checkSilencesFile(
  name: string,
  text: string,
  console: Console,
): { file: SilencesFile; locate: Locate } | null {
  const read = parseFile(name, text);
  if (!read.ok) {
    console.err(`${formatFindings(name, read.findings)}\n`);
    return null;
  }
  printWarnings(read.file, read.locate, console);
  return read;
}

function parseFile(name: string, text: string): Result<{ file: SilencesFile; locate: Locate }, InvalidYaml> {
  const parsed = parseYaml(text);
  if (!parsed.ok) return parsed;
  const { document } = parsed;
  const decoded = decodeDocument(document, createSilencesFileDecoder(Date.now()));
  if (!decoded.ok) return decoded;
  const locate: Locate = (path, message) => formatFinding(name, document.finding(path, message));
  return { ok: true, file: decoded.value, locate };
}

function printWarnings({ silences }: SilencesFile, locate: Locate, console: Console): void {
  for (const [key, entry] of Object.entries(silences)) {
    const warning = entry.kind === 'series' ? findCronWarning(entry.schedule[REPEAT] ?? '') : null;
    if (warning !== null) console.err(`${locate(['silences', key, 'repeat'], `warning: ${warning}`)}\n`);
  }
}
