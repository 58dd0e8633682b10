import { createServer, type IncomingMessage, type Server } from 'node:http';
import { PROBE_COMMENT } from '@tocsin/evaluator/cluster/query-probe.task';
import { getPort } from './get-port';

export interface SeenQuery {
  expr: string;
  /** The `time` parameter, epoch ms. */
  evaluationTimeMs: number;
  /** When the query was received, epoch ms. */
  atMs: number;
}

/** One series of a response: its labels and value. */
export interface FakeSeries {
  labels: Record<string, string>;
  value: number;
}

/** An expression of a joined query (ADR 22), and the label that marks its series. */
const JOINED = /label_replace\(\((.*?)\), "(__\w+__)", "(\d+)", "", "\.\*"\)/gs;

/**
 * A Prometheus query API whose responses the test sets. It records all queries except probes, and each expression of a
 * joined query counts as one.
 */
export class FakeQueryApi {
  readonly seen: SeenQuery[] = [];
  /** The names of the server's own recording rules. */
  readonly recordings: string[] = [];
  private evaluate: (expr: string, evaluationTimeMs: number) => readonly FakeSeries[] = () => [];

  private constructor(private readonly server: Server) {}

  static async start(): Promise<FakeQueryApi> {
    const server = createServer();
    const api = new FakeQueryApi(server);
    server.on('request', (request, response) => {
      if (request.url?.includes('/api/v1/scrape_pools')) return void response.writeHead(404).end();
      if (request.url?.endsWith('/api/v1/rules?type=record')) return void response.end(JSON.stringify(api.listRules()));
      void readParameters(request).then((parameters) => {
        response.setHeader('content-type', 'application/json').end(JSON.stringify(api.reply(parameters)));
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return api;
  }

  get url(): string {
    return `http://127.0.0.1:${getPort(this.server.address())}`;
  }

  setResults(evaluate: (expr: string, evaluationTimeMs: number) => readonly FakeSeries[]): void {
    this.evaluate = evaluate;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private listRules(): unknown {
    const rules = this.recordings.map((name) => ({ type: 'recording', name, health: 'ok' }));
    return { status: 'success', data: { groups: [{ rules }] } };
  }

  private reply(parameters: URLSearchParams): unknown {
    const query = parameters.get('query') ?? '';
    if (query.endsWith(PROBE_COMMENT)) return { status: 'success', data: { resultType: 'vector', result: [] } };
    const evaluationTimeMs = instant(parameters.get('time'));
    const joined = [...query.matchAll(JOINED)].map(([, expr = '', mark = '', number = '']) => ({
      expr,
      marks: { [mark]: number },
    }));
    const result = (joined.length > 0 ? joined : [{ expr: query, marks: {} }]).flatMap(({ expr, marks }) => {
      this.seen.push({ expr, evaluationTimeMs, atMs: Date.now() });
      return this.evaluate(expr, evaluationTimeMs).map(({ labels, value }) => ({
        metric: { ...labels, ...marks },
        value: [evaluationTimeMs / 1000, `${value}`],
      }));
    });
    return { status: 'success', data: { resultType: 'vector', result } };
  }
}

async function readParameters(request: IncomingMessage): Promise<URLSearchParams> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  const form = Buffer.concat(chunks).toString();
  const inUrl = new URL(request.url ?? '/', 'http://localhost').searchParams;
  return new URLSearchParams([...inUrl, ...new URLSearchParams(form)]);
}

/** Prometheus accepts Unix seconds and RFC 3339. */
function instant(time: string | null): number {
  if (time === null) return Date.now();
  const seconds = Number(time);
  return Number.isNaN(seconds) ? Date.parse(time) : Math.round(seconds * 1000);
}
