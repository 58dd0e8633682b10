import { createServer, type Server } from 'node:http';
import { text } from 'node:stream/consumers';
import type { Labels } from '@tocsin/labels/label-set';
import { TestedApi } from '@tocsin/metrics/querying/testing/tested-api';
import { MemorySeries } from '@tocsin/promql-engine/memory-series';
import { getPort } from '../../support/get-port';

const SCRAPE_INTERVAL_MS = 15_000;

/** Tocsin's query API over made-up samples of the past. */
export class PastMetrics {
  private constructor(private readonly server: Server) {}

  /** `measure` returns the labels and the value of each series at a time. */
  static async start(
    { fromMs, toMs }: { fromMs: number; toMs: number },
    measure: (atMs: number) => readonly (readonly [Labels, number])[],
  ): Promise<PastMetrics> {
    const series = new MemorySeries();
    for (let atMs = fromMs; atMs <= toMs; atMs += SCRAPE_INTERVAL_MS) {
      for (const [labels, value] of measure(atMs)) series.getOrCreateSamples(labels).append(atMs, value);
    }
    const api = new TestedApi(series, toMs);
    const server = createServer((request, response) => {
      void text(request)
        .then((form) => api.post(request.url ?? '', form))
        .then((result) => response.writeHead(result.status, result.headers).end(result.text));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return new PastMetrics(server);
  }

  get url(): string {
    return `http://127.0.0.1:${getPort(this.server.address())}`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}
