import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { getPort } from '../../support/get-port';

/** A network link to one server that can drop, delay, and reject traffic. Unlike a firewall, it doesn't need root. */
export class TcpProxy {
  private readonly server = createServer((client) => this.accept(client));
  private readonly clients = new Set<Socket>();
  private state: 'passing' | 'dropping' | 'rejecting' = 'passing';
  private delayMs = 0;
  /** Resolves when the link next passes traffic. */
  private recovery = Promise.withResolvers<void>();

  private constructor(private readonly target: URL) {}

  static async start(targetUrl: string): Promise<TcpProxy> {
    const proxy = new TcpProxy(new URL(targetUrl));
    await once(proxy.server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  /** The target's URL with the address of the proxy, and without a path. */
  get url(): string {
    return `${this.target.protocol}//127.0.0.1:${getPort(this.server.address())}`;
  }

  /** Forwards traffic, with this delay in each direction. */
  pass(delayMs = 0): void {
    this.state = 'passing';
    this.delayMs = delayMs;
    this.recovery.resolve();
    this.recovery = Promise.withResolvers();
  }

  /**
   * Silently stops forwarding. Data arrives after `pass`, as TCP would retransmit it, unless its sender has closed the
   * connection by then. Unlike with a firewall, a new connection is established before it hangs.
   */
  drop(): void {
    this.state = 'dropping';
  }

  /** Resets all open connections, and each new one. */
  reject(): void {
    this.state = 'rejecting';
    for (const client of this.clients) client.resetAndDestroy();
  }

  async stop(): Promise<void> {
    for (const client of this.clients) client.destroy();
    this.pass();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private accept(client: Socket): void {
    client.on('error', () => client.destroy());
    if (this.state === 'rejecting') return void client.resetAndDestroy();
    this.clients.add(client);
    client.on('close', () => this.clients.delete(client));
    const upstream = connect(Number(this.target.port), this.target.hostname);
    upstream.on('error', () => upstream.destroy());
    this.forward(client, upstream);
    this.forward(upstream, client);
  }

  /** Forwards the data in order, and then the end of the connection. */
  private forward(from: Socket, to: Socket): void {
    let queue = Promise.resolve();
    const enqueue = (send: () => void) => {
      const dueAtMs = performance.now() + this.delayMs;
      queue = queue.then(async () => {
        const waitMs = dueAtMs - performance.now();
        if (waitMs > 0) await sleep(waitMs);
        if (this.state === 'dropping') {
          await this.recovery.promise;
          if (from.destroyed) to.destroy();
        }
        if (!to.destroyed) send();
      });
    };
    to.setNoDelay(true);
    from.on('data', (chunk) => enqueue(() => to.write(chunk)));
    from.on('close', () => enqueue(() => to.destroySoon()));
  }
}
