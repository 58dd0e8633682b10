import { chmodSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The permissions of all state files: owner only. The state includes the key that signs links, and labels can be
 * confidential.
 */
export const PRIVATE_FILE_MODE = 0o600;

/**
 * Removes all permissions of group and others from the files in a directory whose name matches. Files that were copied
 * there may have wider permissions.
 *
 * Skips files that this process may not change, for example on a read-only disk.
 */
export function makeFilesPrivate(directory: string, names: RegExp): void {
  for (const name of readdirSync(directory).filter((one) => names.test(one))) {
    const path = join(directory, name);
    try {
      const stats = lstatSync(path);
      if (stats.isFile() && (stats.mode & 0o077) !== 0) chmodSync(path, stats.mode & 0o700);
    } catch {
      // Ignore the failure: it is better to start and send notifications than to fail over file permissions.
    }
  }
}
