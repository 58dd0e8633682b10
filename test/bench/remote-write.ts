import { compress } from '@tocsin/common/snappy/snappy';
import { encodeLabels, encodeWriteRequest } from '@tocsin/remote-write/write-request';
import { cpuSeconds, memoryUse } from '../support/process-usage';
import { sleep } from '../support/wait-for';
import { type BenchContext, type BenchRun } from './bench-case';
import { cpuWhile, type MetricsServer, withMetricsServers } from './metrics-servers';
import { labelsOf, nextValue } from './metrics-store';
import { type CaseResult, type Values } from './report';

/** Series of `remote-write`. */
const SERIES = 100_000;
/** As many as Prometheus sends. */
const REQUEST_SERIES = 2_000;
export const SAMPLE_INTERVAL_MS = 15_000;

/** In the first round, series are created and code is compiled. */
const WARM_UP_ROUNDS = 2;
const ROUNDS = 6;

/** Remote write of 100,000 series with ten labels, as a Prometheus sends it. */
export const remoteWrite: BenchRun = (context) =>
  withMetricsServers(context, {}, async (servers) => {
    const sender = new SeriesSender(servers, context.options.connections, SERIES);
    context.progress(`remote write every 15 s, ${WARM_UP_ROUNDS + ROUNDS} rounds`);
    await sender.sendEveryInterval(WARM_UP_ROUNDS);
    const byTarget = await cpuWhile(servers, SERIES * ROUNDS, () => sender.sendEveryInterval(ROUNDS));
    const name = `remote write every 15 s for ${((WARM_UP_ROUNDS + ROUNDS) * SAMPLE_INTERVAL_MS) / 60_000} min, a sample`;
    return [{ name, byTarget, goals: { ratio: { 'CPU µs each': 0.4, 'peak MB': 1.5 } } }];
  });

/** Samples of the last minutes at full speed, their size on disk, and a start with them after `kill -9`. */
export const samples: BenchRun = async (context) => {
  const results: CaseResult[] = [];
  for (const series of context.options.series ?? [100_000]) results.push(...(await historyOf(context, series)));
  return results;
};

function historyOf(context: BenchContext, series: number): Promise<CaseResult[]> {
  return withMetricsServers(context, {}, async (servers) => {
    const { minutes, connections } = context.options;
    const sender = new SeriesSender(servers, connections, series);
    const what = `${series} series, ${minutes} min`;
    context.progress(`${what} of samples at full speed`);
    const rounds = (minutes * 60_000) / SAMPLE_INTERVAL_MS;
    const sent = await cpuWhile(servers, series * rounds, () => sender.sendPast(rounds));
    context.progress('waiting until full logs are compressed');
    for (const server of servers) await server.compressed();
    const disk = new Map(servers.map((one) => [one.name, { 'disk bytes': one.diskBytes() / (series * rounds) }]));
    context.progress('start after kill -9');
    const started = new Map<string, Values>();
    for (const server of servers) started.set(server.name, await restart(server));
    return [
      { name: `${what} of samples at full speed, a sample`, byTarget: sent, goals: { ratio: { 'CPU µs each': 0.15 } } },
      { name: 'start after kill -9 with them', byTarget: started, goals: { ratio: { 'CPU s': 0.25, seconds: 0.25 } } },
      { name: 'disk, a sample', byTarget: disk, goals: { value: { 'disk bytes': 2 } } },
    ];
  });
}

/** Sends `--minutes` of samples to Tocsin at full speed, and returns what it used until it had compressed them. */
export function measureHistory(
  context: BenchContext,
  series: number,
): Promise<{ cpuSeconds: number; peakBytes: number; diskBytes: number }> {
  return withMetricsServers(context, {}, async (servers) => {
    const server = servers[0]!;
    const { minutes, connections } = context.options;
    context.progress(`${series} series, ${minutes} min of samples`);
    const cpuBefore = cpuSeconds(server.pid);
    await new SeriesSender(servers, connections, series).sendPast((minutes * 60_000) / SAMPLE_INTERVAL_MS);
    await server.compressed();
    return {
      cpuSeconds: cpuSeconds(server.pid) - cpuBefore,
      peakBytes: memoryUse(server.pid).peakBytes,
      diskBytes: server.diskBytes(),
    };
  });
}

async function restart(server: MetricsServer): Promise<Values> {
  await server.kill();
  const startMs = performance.now();
  await server.restart();
  const seconds = (performance.now() - startMs) / 1_000;
  return { seconds, 'CPU s': cpuSeconds(server.pid), 'peak MB': memoryUse(server.pid).peakBytes / 1e6 };
}

/** Sends the same samples to all servers. */
class SeriesSender {
  private readonly requests: readonly SeriesRequest[];

  constructor(
    private readonly servers: readonly MetricsServer[],
    private readonly connections: number,
    series: number,
  ) {
    const requests = Math.ceil(series / REQUEST_SERIES);
    this.requests = Array.from({ length: requests }, (_, at) => {
      return new SeriesRequest(at * REQUEST_SERIES, Math.min(REQUEST_SERIES, series - at * REQUEST_SERIES));
    });
  }

  async sendEveryInterval(rounds: number): Promise<void> {
    const startMs = performance.now();
    for (let round = 1; round <= rounds; round++) {
      await this.send(Date.now());
      await sleep(startMs + round * SAMPLE_INTERVAL_MS - performance.now());
    }
  }

  /** Sends the samples of the last intervals at full speed, oldest first. */
  async sendPast(rounds: number): Promise<void> {
    const endMs = Date.now();
    for (let round = rounds; round > 0; round--) await this.send(endMs - round * SAMPLE_INTERVAL_MS);
  }

  /** Sends a sample of each series. */
  async send(atMs: number): Promise<void> {
    const waiting = this.requests.values();
    const sendOn = async (): Promise<void> => {
      for (const request of waiting) {
        const body = compress(request.next(atMs));
        await Promise.all(this.servers.map(({ url }) => post(url, body)));
      }
    };
    await Promise.all(Array.from({ length: this.connections }, sendOn));
  }
}

/** The samples of some series. They are encoded once; then only values and times change, so that the load takes less time
 *  than the servers. */
class SeriesRequest {
  private readonly bytes: Buffer;
  /** Where the message of each series ends. Its last bytes are the value, a tag, and the time. */
  private readonly ends: readonly number[];
  private readonly values: Float64Array;

  constructor(
    private readonly first: number,
    count: number,
  ) {
    this.values = new Float64Array(count);
    const messages = Array.from({ length: count }, (_, at) =>
      encodeWriteRequest([{ labels: encodeLabels(labelsOf(first + at)), value: 0 }], Date.now()),
    );
    let end = 0;
    this.ends = messages.map(({ length }) => (end += length));
    this.bytes = Buffer.concat(messages);
  }

  /** The next value of each series. */
  next(atMs: number): Buffer {
    const time = encodedTime(atMs);
    for (const [at, end] of this.ends.entries()) {
      const value = (this.values[at] = nextValue(this.first + at, this.values[at]!));
      this.bytes.writeDoubleLE(value, end - time.length - 9);
      time.copy(this.bytes, end - time.length);
    }
    return this.bytes;
  }
}

/** A varint. It has the same length for centuries. */
function encodedTime(atMs: number): Buffer {
  const bytes: number[] = [];
  let rest = atMs;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 128);
  return Buffer.from([...bytes, rest]);
}

async function post(url: string, body: Uint8Array): Promise<void> {
  const headers = { 'Content-Type': 'application/x-protobuf', 'Content-Encoding': 'snappy' };
  const response = await fetch(`${url}/api/v1/write`, { method: 'POST', headers, body });
  const text = await response.text();
  if (!response.ok) throw new Error(`remote write: ${response.status} ${text}`);
}
