import { readdir, readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { getOrAdd } from '@tocsin/common/collections';
import type { TextMap } from '@tocsin/go/maps';

interface WebUiFile {
  readonly body: Buffer;
  readonly type: string;
  /** The `Content-Encoding` of `body`. Null if it isn't compressed. */
  readonly encoding: 'br' | 'gzip' | null;
}

const types: TextMap = {
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
};

const COMPRESSED = [
  ['br', '.br'],
  ['gzip', '.gz'],
] as const;

/**
 * The static files of the web UI, which the build puts next to the program. They are served from memory, so that
 * requests without a login can't use up the file descriptors (ADR 63).
 */
export class WebUiFiles {
  private names: Promise<ReadonlySet<string>> | null = null;
  private readonly read = new Map<string, Promise<Buffer>>();

  constructor(private readonly directory = fileURLToPath(new URL('./ui/', import.meta.url))) {}

  /** Returns the contents of `index.html`, or null if the web UI wasn't built. */
  async index(): Promise<string | null> {
    const names = await this.list();
    return names.has('index.html') ? (await this.load('index.html')).toString('utf8') : null;
  }

  /** Returns an asset, compressed with one of the encodings in `accepts` if possible. Null if there is no such file. */
  async asset(name: string, accepts: readonly string[]): Promise<WebUiFile | null> {
    const names = await this.list();
    const type = types[name.slice(name.lastIndexOf('.') + 1)];
    if (!names.has(name) || type === undefined) return null;
    for (const [encoding, ending] of COMPRESSED) {
      if (accepts.includes(encoding) && names.has(name + ending)) {
        return { body: await this.load(name + ending), type, encoding };
      }
    }
    return { body: await this.load(name), type, encoding: null };
  }

  /** Lists the files that may be served. Checking names against this list prevents path traversal. */
  private list(): Promise<ReadonlySet<string>> {
    this.names ??= readdir(this.directory).then(
      (names) => new Set(names),
      () => new Set(),
    );
    return this.names;
  }

  private load(name: string): Promise<Buffer> {
    return getOrAdd(this.read, name, () => readFile(this.directory + name));
  }
}
