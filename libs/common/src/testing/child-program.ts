import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterAll, afterEach, beforeAll } from 'vitest';
import { getWorkerUrl } from '../worker/worker-file';
import { externalPackages } from './external-packages';

const root = fileURLToPath(new URL('../../../../', import.meta.url));

/** A child process that a test started, with the lines that it has printed. */
export class ChildProgram {
  private output = '';

  constructor(readonly child: ChildProcess) {
    child.stdout?.on('data', (data: Buffer) => (this.output += data.toString()));
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** Complete lines so far. */
  get lines(): readonly string[] {
    return this.output.split('\n').slice(0, -1);
  }

  /** Waits for the first line. */
  async firstLine(): Promise<string> {
    while (this.lines.length === 0 && this.child.stdout && this.isRunning) await once(this.child.stdout, 'data');
    return this.lines[0] ?? '';
  }

  /** Kills the process and waits for its remaining output. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    if (!this.isRunning) return;
    const closed = once(this.child, 'close');
    this.child.kill(signal);
    await closed;
  }

  /** Waits for the end of the process. */
  async ended(): Promise<void> {
    if (this.isRunning) await once(this.child, 'close');
  }

  private get isRunning(): boolean {
    return this.child.exitCode === null && this.child.signalCode === null;
  }
}

/**
 * Compiles a TypeScript program that can import from libraries, for tests with several processes. Returns a function
 * that starts it. Remaining processes are killed after each test. `shell`: a command line that ends with `"$@"`.
 */
export function useProgram(source: string): (args: readonly string[], shell?: string) => ChildProgram {
  let directory = '';
  let running: ChildProgram[] = [];

  beforeAll(async () => {
    // Must be below the directory with `node_modules`.
    const caches = join(root, 'node_modules', '.cache');
    mkdirSync(caches, { recursive: true });
    directory = mkdtempSync(join(caches, 'tocsin-program-'));
    await build({
      stdin: { contents: source, resolveDir: root, loader: 'ts' },
      outfile: join(directory, 'program.mjs'),
      bundle: true,
      platform: 'node',
      format: 'esm',
      plugins: [externalPackages],
      loader: { '.lua': 'text', '.hbs': 'text' },
    });
    if (source.includes('DiskStore')) copyFileSync(getWorkerUrl('disk-writer'), join(directory, 'disk-writer.cjs'));
  });

  afterEach(async () => {
    await Promise.all(running.map((program) => program.kill()));
    running = [];
  });

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  return (args, shell = 'exec "$@"') => {
    const command = [process.execPath, join(directory, 'program.mjs'), ...args];
    const child = spawn('sh', ['-c', shell, 'sh', ...command], { stdio: ['pipe', 'pipe', 'ignore'] });
    const program = new ChildProgram(child);
    running.push(program);
    return program;
  };
}
