import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { UsageError } from '../command-line/command';

/** The file that marks a directory as a shadow's. It stays with the state if someone moves or copies the directory. */
const MARKER_FILE = 'SHADOW';
const MARKER_TEXT = 'This is the state of "tocsin shadow". The notifications that it records were never sent.\n';

/** Creates and marks the storage directory of a shadow. Throws a `UsageError` if it holds anything else. */
export function claimShadowDirectory(directory: string): void {
  if (isShadowDirectory(directory)) return;
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    if (readdirSync(directory).length === 0) return writeFileSync(join(directory, MARKER_FILE), MARKER_TEXT);
  } catch (error) {
    throw new UsageError(`cannot use ${directory}: ${describeFileError(error)}; check --storage.path`);
  }
  throw new UsageError(`${directory} contains files that are not a shadow's; choose another --storage.path`);
}

/** Throws a `UsageError` for a shadow's directory, in which a notifier would take unsent notifications as sent. */
export function rejectShadowDirectory(directory: string): void {
  if (!isShadowDirectory(directory)) return;
  throw new UsageError(
    `--storage.path ${directory} belongs to a shadow, which has sent nothing; use Alertmanager's directory or a new one`,
  );
}

function isShadowDirectory(directory: string): boolean {
  return existsSync(join(directory, MARKER_FILE));
}
