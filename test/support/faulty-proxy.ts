import { createServer, type IncomingMessage, request as send, type Server, type ServerResponse } from 'node:http';
import { getPort } from './get-port';

/**
 * What happens to a request. `response lost`: the server gets it, but its response is lost. `cut`: the server does not
 * get it.
 */
export type Fault = { status: number; headers?: Record<string, string> } | 'response lost' | 'cut' | null;

/** A proxy that lets some requests to a server fail. */
export class FaultyProxy {
  /** Called for each request. */
  nextFault: () => Fault = () => null;
  faults = 0;

  private constructor(
    private readonly server: Server,
    private readonly getTarget: (requestUrl: string) => string,
  ) {}

  /** `target` is the server's origin, or a function that picks one for each request. */
  static async start(target: string | ((requestUrl: string) => string)): Promise<FaultyProxy> {
    const server = createServer();
    const proxy = new FaultyProxy(server, typeof target === 'string' ? () => target : target);
    server.on('request', (request, response) => void proxy.take(request, response));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${getPort(this.server.address())}`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private async take(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const fault = this.nextFault();
    if (fault !== null) this.faults++;
    if (fault === 'cut') return void request.socket.destroy();
    if (fault !== null && fault !== 'response lost') return void response.writeHead(fault.status, fault.headers).end();
    const { method, headers, url = '/' } = request;
    // A client that uses this as its HTTP proxy sends a whole URL.
    const path = url.replace(/^http:\/\/[^/]+/, '');
    const passed = send(this.getTarget(url), { method, path, headers }, (upstream) => {
      if (fault === 'response lost') {
        upstream.resume().on('end', () => request.socket.destroy());
        return;
      }
      response.writeHead(upstream.statusCode ?? 502, upstream.headers);
      upstream.pipe(response);
    });
    passed.on('error', () => response.writeHead(502).end());
    passed.end(Buffer.concat(chunks));
  }
}
