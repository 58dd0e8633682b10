import { createServer, type Server } from 'node:http';
import { getPort } from '../get-port';

/** An alert as it is posted to Alertmanager's API v2. */
export interface PostedAlert {
  readonly labels: Record<string, string>;
  readonly annotations?: Record<string, string>;
  readonly startsAt: string;
  readonly endsAt: string;
  readonly generatorURL: string;
}

/** Accepts alerts like an Alertmanager, and records them. */
export class AlertSink {
  readonly alerts: PostedAlert[] = [];

  private constructor(private readonly server: Server) {}

  static async start(): Promise<AlertSink> {
    const server = createServer();
    const sink = new AlertSink(server);
    server.on('request', (request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        sink.alerts.push(...(JSON.parse(Buffer.concat(chunks).toString()) as PostedAlert[]));
        response.end();
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return sink;
  }

  /** Host:port. */
  get address(): string {
    return `127.0.0.1:${getPort(this.server.address())}`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}
