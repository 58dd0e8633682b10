import { createHash } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import type { UnloadedChange } from '@tocsin/api/reloads';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';

interface FileVersion {
  /** Changes whenever the file is written or replaced, even with the same content. */
  readonly stamp: string;
  readonly modifiedAtMs: number;
  readonly hash: string;
}

/** Remembers the contents of configuration files, to tell later which were changed without a reload. */
export class FileSnapshot {
  private listFiles = async (): Promise<readonly string[]> => [];
  private versions: ReadonlyMap<string, FileVersion> = new Map();

  /**
   * Replaces the snapshot with the files that `listFiles` returns. It is called again for each comparison, so that it
   * can expand patterns. Files that can't be read count as missing.
   */
  async take(listFiles: () => Promise<readonly string[]>): Promise<void> {
    this.versions = await readVersions(await listFiles(), this.versions);
    this.listFiles = listFiles;
  }

  /** Returns the files whose content differs from the snapshot. Only files that were written since are read. */
  async listChanges(): Promise<UnloadedChange[]> {
    const current = await readVersions(await this.listFiles(), this.versions);
    const changes: UnloadedChange[] = [];
    for (const [file, { hash, modifiedAtMs }] of current) {
      const loaded = this.versions.get(file);
      if (loaded?.hash === hash) continue;
      changes.push({ file, change: loaded === undefined ? 'added' : 'edited', at: formatRfc3339Millis(modifiedAtMs) });
    }
    for (const file of this.versions.keys()) {
      if (!current.has(file)) changes.push({ file, change: 'removed' });
    }
    return changes;
  }
}

async function readVersions(
  files: readonly string[],
  known: ReadonlyMap<string, FileVersion>,
): Promise<Map<string, FileVersion>> {
  const versions = new Map<string, FileVersion>();
  for (const file of new Set(files)) {
    const version = await readVersion(file, known.get(file)).catch(() => null);
    if (version !== null) versions.set(file, version);
  }
  return versions;
}

/** Returns null unless the path is a regular file. A pipe, such as `/dev/stdin`, can be read only once. */
async function readVersion(file: string, known: FileVersion | undefined): Promise<FileVersion | null> {
  const stats = await stat(file);
  if (!stats.isFile()) return null;
  const stamp = [stats.ino, stats.size, stats.ctimeMs].join();
  if (known?.stamp === stamp) return known;
  const content = await readFile(file);
  return { stamp, modifiedAtMs: Math.floor(stats.mtimeMs), hash: createHash('sha256').update(content).digest('hex') };
}
