import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '@tocsin/common/testing/free-port';

/** A Redis server for tests, on a free port and with its own directory. */
export class RedisServer {
  private child: ChildProcess | null = null;

  private constructor(
    readonly port: number,
    private readonly directory: string,
    private readonly flags: readonly string[],
  ) {}

  /** Starts a server. `settings` are extra lines for redis.conf, and `flags` are extra arguments. */
  static async start(settings: readonly string[] = [], flags: readonly string[] = []): Promise<RedisServer> {
    const port = await freePort();
    const directory = mkdtempSync(join(tmpdir(), 'tocsin-redis-'));
    const server = new RedisServer(port, directory, flags);
    writeFileSync(
      server.configFile,
      [`port ${port}`, 'bind 127.0.0.1', `dir ${directory}`, 'save ""', ...settings].join('\n'),
    );
    try {
      await server.run();
      return server;
    } catch (error) {
      await server.stop();
      throw error;
    }
  }

  /** Starts it again after `signal('SIGKILL')`, with the same port and data. */
  async restart(): Promise<void> {
    await this.exited();
    await this.run();
  }

  get url(): string {
    return `redis://127.0.0.1:${this.port}`;
  }

  get pid(): number {
    return this.child?.pid ?? 0;
  }

  signal(signal: NodeJS.Signals): void {
    this.child?.kill(signal);
  }

  async stop(): Promise<void> {
    this.signal('SIGKILL');
    await this.exited();
    rmSync(this.directory, { recursive: true, force: true });
  }

  private get configFile(): string {
    return join(this.directory, 'redis.conf');
  }

  private async run(): Promise<void> {
    const program = process.env['TOCSIN_TEST_REDIS_SERVER'] ?? 'redis-server';
    const child = spawn(program, [this.configFile, ...this.flags], { stdio: 'ignore' });
    this.child = child;
    const failed = once(child, 'error').then(([error]) => Promise.reject(error as Error));
    await Promise.race([this.isReady(), failed]);
  }

  private async exited(): Promise<void> {
    const { child } = this;
    if (child?.pid && child.exitCode === null && child.signalCode === null) await once(child, 'exit');
  }

  private async isReady(): Promise<void> {
    for (let tries = 0; tries < 500; tries++) {
      if (await pings(this.port)) return;
      await new Promise((done) => setTimeout(done, 10));
    }
    throw new Error(`redis-server on port ${this.port} does not respond`);
  }
}

function pings(port: number): Promise<boolean> {
  return new Promise((done) => {
    const socket = connect(port, '127.0.0.1', () => socket.write('PING\r\n'));
    socket.once('data', (data) => {
      socket.destroy();
      done(/^(\+PONG|-NOAUTH)/.test(data.toString()));
    });
    socket.once('error', () => done(false));
  });
}
