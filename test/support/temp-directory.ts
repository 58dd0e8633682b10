import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A temporary directory for one test. `stop` deletes it. */
export class TempDirectory {
  readonly path = mkdtempSync(join(tmpdir(), 'tocsin-test-'));

  file(name: string): string {
    return join(this.path, name);
  }

  /** Writes a file and returns its path. */
  write(name: string, text: string): string {
    const path = this.file(name);
    writeFileSync(path, text);
    return path;
  }

  async stop(): Promise<void> {
    rmSync(this.path, { recursive: true, force: true });
  }
}
