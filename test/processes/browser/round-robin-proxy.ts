import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { getPort } from '../../support/get-port';

/** A load balancer: each request goes to the next server, or to the one after it if that one is down. */
export class RoundRobinProxy {
  private next = 0;
  private readonly server = createServer((incoming, response) => this.forward(incoming, response, this.nextTargets()));

  private constructor(
    private readonly urls: readonly string[],
    /** Replaced by a server's URL: a path prefix that only clients see. */
    private readonly path: string,
  ) {}

  static async start(urls: readonly string[], path: string): Promise<RoundRobinProxy> {
    const proxy = new RoundRobinProxy(urls, path);
    await new Promise<void>((resolve) => proxy.server.listen(0, '127.0.0.1', resolve));
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${getPort(this.server.address())}${this.path}`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  /** Returns all servers, in the order in which the next request tries them. */
  private nextTargets(): string[] {
    const first = this.next++ % this.urls.length;
    return [...this.urls.slice(first), ...this.urls.slice(0, first)];
  }

  private forward(incoming: IncomingMessage, response: ServerResponse, [target, ...others]: readonly string[]): void {
    const path = (incoming.url ?? '').slice(this.path.length);
    const { method = 'GET', headers } = incoming;
    const outgoing = request(`${target}${path}`, { method, headers, agent: false }, (upstream) => {
      response.writeHead(upstream.statusCode ?? 502, upstream.headers);
      upstream.pipe(response);
      upstream.on('error', () => response.destroy());
    });
    response.on('close', () => outgoing.destroy());
    outgoing.on('error', () => {
      if (response.headersSent || others.length === 0 || method !== 'GET') response.destroy();
      else this.forward(incoming, response, others);
    });
    incoming.pipe(outgoing);
  }
}
