import { freePort } from '@tocsin/common/testing/free-port';
import { Redis } from 'ioredis';
import { type RunningProcess } from '../../support/process';
import { startRedisProcess } from '../../support/redis';
import { TempDirectory } from '../../support/temp-directory';
import { sleep } from '../../support/wait-for';

/** A Redis server with an append-only file, which a scenario can restart or starve of memory. */
export class FaultyRedis {
  private readonly directory = new TempDirectory();
  private process!: RunningProcess;

  private constructor(private readonly port: number) {}

  static async start(): Promise<FaultyRedis> {
    const redis = new FaultyRedis(await freePort());
    await redis.startProcess();
    return redis;
  }

  get url(): string {
    return `redis://127.0.0.1:${this.port}`;
  }

  async restart(gapMs: number): Promise<void> {
    await this.process.stop();
    await sleep(gapMs);
    await this.startProcess();
  }

  /** Sets the memory limit. Zero removes it. */
  async setMaxMemory(bytes: number): Promise<void> {
    await this.call('CONFIG', 'SET', 'maxmemory', `${bytes}`);
  }

  async readUsedBytes(): Promise<number> {
    return Number(/^used_memory:(\d+)/m.exec(await this.call('INFO', 'memory'))?.[1]);
  }

  async hasRunOutOfMemory(): Promise<boolean> {
    return (await this.call('INFO', 'everything')).includes('_OOM:');
  }

  async stop(): Promise<void> {
    await this.process.kill();
    await this.directory.stop();
  }

  private async startProcess(): Promise<void> {
    this.process = await startRedisProcess(this.port, this.directory, ['--appendonly', 'yes']);
  }

  private async call(command: string, ...args: string[]): Promise<string> {
    const client = new Redis(this.url);
    try {
      return String(await client.call(command, ...args));
    } finally {
      client.disconnect();
    }
  }
}
