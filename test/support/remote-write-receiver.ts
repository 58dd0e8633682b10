import { once } from 'node:events';
import { createServer, type Server, type IncomingMessage, type ServerResponse } from 'node:http';
import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { machineClock as clock } from '@tocsin/common/time/clock';
import { type Labels, formatLabelSet } from '@tocsin/labels/label-set';
import { DeduplicatingMetadataSink } from '@tocsin/metrics/ingesting/deduplicating-metadata-sink';
import { RemoteWriteReceiverMetrics } from '@tocsin/metrics/receiving/receiving.metrics';
import { RemoteWriteHandler } from '@tocsin/metrics/receiving/remote-write.handler';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { openSeriesStore, type SeriesStore } from '@tocsin/series-store/series.store';
import { Registry } from 'prom-client';
import { getPort } from './get-port';
import { TempDirectory } from './temp-directory';

const HOUR_MS = 3_600_000;

export interface ReceiverOptions {
  /** How late samples may come, ms. Default 0. */
  readonly lateMs?: number;
}

/** Receives remote write on any path and stores it. It also has metrics of its own, which senders can scrape. */
export class RemoteWriteReceiver {
  readonly metadata = new MetricMetadata();
  /** What `GET /metrics` returns. */
  readonly registry = new Registry();
  /** Those that were not 204. */
  readonly rejections: string[] = [];
  /** If false, it returns 503 to senders. */
  isAvailable = true;

  private constructor(
    private readonly server: Server,
    private readonly store: SeriesStore,
    private readonly directory: TempDirectory,
  ) {}

  static async start({ lateMs = 0 }: ReceiverOptions = {}): Promise<RemoteWriteReceiver> {
    const directory = new TempDirectory();
    const metrics = new MetricsRegistry(false);
    const options = {
      directory: directory.path,
      windowMs: 3 * HOUR_MS,
      limits: { lateMs },
      clock,
      log: nullLog,
      metrics,
    };
    const store = await openSeriesStore(options);
    const server = createServer();
    const receiver = new RemoteWriteReceiver(server, store, directory);
    receiver.serve(new RemoteWriteReceiverMetrics(metrics));
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return receiver;
  }

  /** Host:port. */
  get address(): string {
    return `127.0.0.1:${getPort(this.server.address())}`;
  }

  get url(): string {
    return `http://${this.address}/api/v1/write`;
  }

  /** The values of a series by time, with `stale` for stale markers. Undefined if there is no such series. */
  values(labels: Labels): readonly (number | 'stale')[] | undefined {
    const { source } = this.store;
    const series = Array.from(source.select([], 0, Infinity)).find(
      (each) => formatLabelSet(source.labels(each)) === formatLabelSet(labels),
    );
    if (series === undefined) return undefined;
    const samples = new SampleColumns();
    source.read(series, 0, Infinity, samples);
    return Array.from({ length: samples.length }, (_, at) => (samples.isStale(at) ? 'stale' : samples.values[at]!));
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    this.server.close();
    await this.store.close();
    await this.directory.stop();
  }

  private serve(metrics: RemoteWriteReceiverMetrics): void {
    const { handle } = new RemoteWriteHandler(this.store, new DeduplicatingMetadataSink(this.metadata), metrics, clock);
    const respond = async (request: IncomingMessage, response: ServerResponse) => {
      const chunks: Buffer[] = [];
      for await (const chunk of request) chunks.push(chunk as Buffer);
      const { method = '', url: path = '' } = request;
      if (path === '/metrics') return void response.end(await this.registry.metrics());
      if (!this.isAvailable) return void response.writeHead(503).end();
      const headers = Object.fromEntries(Object.entries(request.headers).map(([name, value]) => [name, `${value}`]));
      const result = await handle({ method, path, search: '', headers, body: Buffer.concat(chunks) });
      if (method === 'POST' && result.status !== 204) this.rejections.push(`${result.status} ${result.body}`);
      response.writeHead(result.status, result.headers).end(result.body);
    };
    this.server.on('request', (request, response) => void respond(request, response));
  }
}
