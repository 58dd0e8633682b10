import { connect, createServer, type Server, type Socket } from 'node:net';
import { getPort } from './get-port';

/** Interrupts a program or its connection just before or after Redis gets a command. */
export interface Cut {
  /** Whether this part of the sent data contains the command. */
  readonly isAt: (text: string) => boolean;
  readonly when: 'before' | 'after';
  /** Interrupts the program. Meanwhile, the proxy forwards nothing. Result: `dead`: the program was killed, and data
   *  not forwarded yet is lost; `continues`: it continues; `cut off`: it continues, but its connection is closed. */
  readonly stop: () => Promise<'dead' | 'continues' | 'cut off'>;
}

/** A proxy between a program and its Redis. */
export class CuttingProxy {
  /** The next interruption; null once it has happened. */
  cut: Cut | null = null;

  private constructor(
    private readonly server: Server,
    private readonly target: URL,
  ) {}

  static async start(redisUrl: string): Promise<CuttingProxy> {
    const server = createServer();
    const proxy = new CuttingProxy(server, new URL(redisUrl));
    server.on('connection', (client) => proxy.pass(client));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return proxy;
  }

  get url(): string {
    const url = new URL(this.target);
    url.host = `127.0.0.1:${getPort(this.server.address())}`;
    return url.href;
  }

  async stop(): Promise<void> {
    await new Promise((resolve) => this.server.close(resolve));
  }

  private pass(client: Socket): void {
    const redis = connect(Number(this.target.port || 6379), this.target.hostname);
    for (const socket of [client, redis]) socket.setNoDelay(true).on('error', () => socket.destroy());
    redis.pipe(client);
    redis.on('close', () => client.destroy());
    client.on('close', () => redis.end());
    client.on('data', (chunk: Buffer) => {
      const { cut } = this;
      if (cut === null || !cut.isAt(chunk.toString('latin1'))) return void redis.write(chunk);
      this.cut = null;
      client.pause();
      redis.unpipe(client);
      if (cut.when === 'after') redis.write(chunk);
      void cut.stop().then((how) => {
        if (how === 'cut off') return void client.destroy();
        if (cut.when === 'before' && how === 'continues') redis.write(chunk);
        redis.pipe(client);
        client.resume();
      });
    });
  }
}
