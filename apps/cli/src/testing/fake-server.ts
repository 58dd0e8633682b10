import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { runTocsin } from '../run';

/** Runs a command line without an environment. */
export function tocsin(...argv: string[]): ReturnType<typeof tocsinWith> {
  return tocsinWith({}, ...argv);
}

export async function tocsinWith(
  environment: Readonly<Record<string, string>>,
  ...argv: string[]
): Promise<{ code: number; out: string; err: string }> {
  let [out, err] = ['', ''];
  const console = { out: (text: string) => void (out += text), err: (text: string) => void (err += text) };
  const code = await runTocsin(argv, environment, console);
  return { code, out, err };
}

/** An HTTP server that stands in for a notifier or an evaluator. */
export class FakeServer {
  readonly requests: { readonly call: string; readonly body: string }[] = [];
  /**
   * The JSON responses by method and path, such as `GET /x`. `''` gives an empty body, and other requests get a 404.
   */
  responses: Record<string, unknown> = {};

  private constructor(
    readonly url: string,
    private readonly urlFlag: string,
    readonly stop: () => void,
  ) {}

  /** Starts a server on a free port. `notFound` is the body of its 404 responses. */
  static async start(notFound = '', urlFlag = 'notifier.url'): Promise<FakeServer> {
    const server = createServer((request, response) => {
      let body = '';
      request.on('data', (chunk) => (body += chunk));
      request.on('end', () => {
        const call = `${request.method} ${request.url}`;
        fake.requests.push({ call, body });
        const json = fake.responses[call];
        if (call in fake.responses) response.end(json === '' ? '' : JSON.stringify(json));
        else response.writeHead(404).end(`${notFound}\n`);
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const fake = new FakeServer(url, urlFlag, () => {
      server.closeAllConnections();
      server.close();
    });
    return fake;
  }

  /** Runs a command with the URL of this server. */
  tocsin(...argv: string[]): ReturnType<typeof tocsin> {
    return tocsin(...argv, `--${this.urlFlag}=${this.url}`);
  }
}
