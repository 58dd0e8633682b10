import { machineClock } from '@tocsin/common/time/clock';
import { PushInstance } from '@tocsin/metrics/pushing/testing/push-instance';
import { createServer, type IncomingMessage, request, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { buffer, text } from 'node:stream/consumers';

/** The push API behind a small HTTP server, with its groups and series in memory. */
export class PushServer {
  readonly push = new PushInstance({ clock: machineClock });
  /** `METHOD PATH` and the header `content-type` of each request. */
  readonly requests: string[] = [];
  private readonly server: Server = createServer((req, res) => void this.respond(req, res));

  static async start(): Promise<PushServer> {
    const server = new PushServer();
    await new Promise<void>((resolve) => server.server.listen(0, '127.0.0.1', resolve));
    return server;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private async respond(req: IncomingMessage, res: ServerResponse): Promise<void> {
    const { method = '', url = '' } = req;
    const [path = '', search = ''] = url.split('?', 2);
    const headers = Object.fromEntries(Object.entries(req.headers).map(([name, value]) => [name, String(value)]));
    this.requests.push(`${method} ${path} ${headers['content-type'] ?? '-'}`);
    const result = await this.push.handler.handle({ method, path, search, headers, body: await buffer(req) });
    res.writeHead(result.status, result.headers).end(result.body);
  }
}

export interface RawRequest {
  readonly method: string;
  /** Sent as it is: `fetch` would change some paths. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

export interface RawResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: string;
}

export function sendRawRequest(
  url: string,
  { method, path, headers = {}, body = '' }: RawRequest,
): Promise<RawResponse> {
  return new Promise((resolve, reject) => {
    const sent = request(url, { method, path, headers: { ...headers, 'content-length': Buffer.byteLength(body) } });
    sent.on('error', reject).on('response', (response) => {
      text(response).then((body) => {
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body });
      }, reject);
    });
    sent.end(body);
  });
}
