import { createServer, type Server } from 'node:http';
import { freePort } from '@tocsin/common/testing/free-port';

/** A scrape target with a problem: `mem_used` is 90, and `errors_total` grows by 10 a second. Without it, 71 and 1. */
export class Host {
  /** If false, the exporter responds, but only with a metric about itself. */
  hasDatabase = true;
  private server: Server | null = null;
  private hasProblem = true;
  private errors = { count: 0, atMs: Date.now() };

  private constructor(
    readonly name: string,
    private readonly port: number,
  ) {}

  static async start(name: string): Promise<Host> {
    const host = new Host(name, await freePort());
    await host.listen();
    return host;
  }

  /** An entry of `static_configs`. Its `instance` is the name. */
  get target(): object {
    return { targets: [`127.0.0.1:${this.port}`], labels: { instance: this.name } };
  }

  recover(): void {
    this.countErrors();
    this.hasProblem = false;
  }

  async listen(): Promise<void> {
    const server = createServer((_, response) => response.setHeader('content-type', 'text/plain').end(this.page()));
    await new Promise<void>((resolve) => server.listen(this.port, '127.0.0.1', resolve));
    this.server = server;
  }

  /** Refuses connections until `listen` is called. */
  async stop(): Promise<void> {
    const { server } = this;
    this.server = null;
    server?.closeAllConnections();
    if (server) await new Promise((resolve) => server.close(resolve));
  }

  private page(): string {
    if (!this.hasDatabase) return 'database_up 0\n';
    return `database_up 1\nconnections 5\nmem_used ${this.hasProblem ? 90 : 71}\nerrors_total ${this.countErrors()}\n`;
  }

  private countErrors(): number {
    const atMs = Date.now();
    const count = this.errors.count + ((this.hasProblem ? 10 : 1) * (atMs - this.errors.atMs)) / 1000;
    this.errors = { count, atMs };
    return count;
  }
}
