import { type FSWatcher, statSync, watch } from 'node:fs';
import { dirname } from 'node:path';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { type Log, createFailureLog, type FailureLog } from '@tocsin/common/log/log';
import { decodeYaml } from '@tocsin/config/decode-yaml';
import { globFiles } from '@tocsin/config/file-pattern.loader';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { formatFindings } from '@tocsin/config/yaml-document';
import { targetGroups } from './discovery.schema';
import type { FileDiscovery, TargetGroup, TargetSource } from './target-group';
import { parseTargetGroups } from './target-list.schema';

/** Reads target groups from JSON or YAML files. If a file cannot be read, its last groups are kept. */
export class FileTargets implements TargetSource {
  hasFailed = false;
  private known: ReadonlyMap<string, KnownFile> = new Map();
  private readonly watched = new Map<string, WatchedDirectory>();
  /** Null while no one is watching for changes. */
  private onChange: (() => void) | null = null;

  constructor(
    private readonly discovery: FileDiscovery,
    private readonly log: Log,
  ) {}

  async find(): Promise<readonly TargetGroup[]> {
    // Start watching before reading, so that no change is missed.
    if (this.onChange !== null) this.watchDirectories(this.onChange);
    const files = new Set((await Promise.all(this.discovery.files.map(globFiles))).flat());
    const found = new Map<string, KnownFile>();
    let hasFailed = false;
    for (const file of files) {
      const known = this.known.get(file) ?? { groups: [], failure: createFailureLog(this.log.child({ file })) };
      try {
        found.set(file, { ...known, groups: await readTargetFile(file) });
        known.failure.recovered('File with targets can be read again');
      } catch (error) {
        found.set(file, known);
        known.failure.failed('Reading file with targets failed, using its last content', error);
        hasFailed = true;
      }
    }
    this.known = found;
    this.hasFailed = hasFailed;
    return Array.from(found.values(), ({ groups }) => groups).flat();
  }

  watch(onChange: () => void): () => void {
    this.onChange = onChange;
    return () => {
      this.onChange = null;
      for (const { watcher } of this.watched.values()) watcher?.close();
    };
  }

  /**
   * Watches the parent directories, because files are often replaced rather than rewritten. The directories themselves
   * can also be replaced, or created later.
   */
  private watchDirectories(onChange: () => void): void {
    for (const directory of new Set(this.discovery.files.map((file) => dirname(file)))) {
      const known = this.watched.get(directory);
      const identity = getDirectoryIdentity(directory);
      if (known?.identity === identity) continue;
      known?.watcher?.close();
      this.watched.set(directory, { identity, watcher: this.createWatcher(directory, onChange) });
    }
  }

  private createWatcher(directory: string, onChange: () => void): FSWatcher | null {
    try {
      return watch(directory, { persistent: false }, onChange).on('error', () => undefined);
    } catch (error) {
      this.log.warn('Cannot watch directory; its files are polled instead', {
        directory,
        err: describeFileError(error),
      });
      return null;
    }
  }
}

interface KnownFile {
  readonly groups: readonly TargetGroup[];
  readonly failure: FailureLog;
}

interface WatchedDirectory {
  readonly identity: string;
  /** Null if the directory cannot be watched. */
  readonly watcher: FSWatcher | null;
}

/** Returns a key that changes when a directory is replaced by another with the same path. */
function getDirectoryIdentity(directory: string): string {
  try {
    const { dev, ino, birthtimeMs } = statSync(directory);
    return `${dev} ${ino} ${birthtimeMs}`;
  } catch {
    return '';
  }
}

/** Throws if the file cannot be read or is not valid. */
async function readTargetFile(file: string): Promise<readonly TargetGroup[]> {
  const own = { __meta_filepath: file };
  let text: string;
  try {
    text = await readTextFile(file);
    if (/\.json$/i.test(file)) return parseTargetGroups(text, own);
  } catch (error) {
    throw new Error(`${file}: ${describeFileError(error)}`);
  }
  const decoded = decodeYaml(text, targetGroups);
  if (!decoded.ok) throw new Error(formatFindings(file, decoded.findings));
  return decoded.value.map((group) => ({ ...group, labels: { ...group.labels, ...own } }));
}
