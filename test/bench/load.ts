import { type PostableAlert, realisticAlert } from '../support/alerts';
import { Pool } from 'undici';

/** Request bodies, ready to send. */
export interface Batches {
  readonly bodies: readonly Buffer[];
  /** Alerts in all of them. */
  readonly alerts: number;
}

export interface AlertRange {
  /** Number of the first alert. Default 0. */
  from?: number;
  count: number;
  batch: number;
  startsAtMs: number;
  endsAtMs: number;
  /** Returns the name of the n-th alert. By default, there are 200 names. */
  getName?: (n: number) => string;
}

/** Builds request bodies, which is done before anything is measured. */
export function buildBatches({ from = 0, count, batch, getName, ...times }: AlertRange): Batches {
  const bodies: Buffer[] = [];
  for (let start = 0; start < count; start += batch) {
    const length = Math.min(batch, count - start);
    const alerts = Array.from({ length }, (_, index) => realisticAlert(from + start + index, times));
    if (getName) alerts.forEach(({ labels }, index) => (labels['alertname'] = getName(from + start + index)));
    bodies.push(Buffer.from(JSON.stringify(alerts)));
  }
  return { bodies, alerts: count };
}

/** Overwrites `endsAt` in the bodies, which makes them a re-send. */
export function setEndsAt({ bodies }: Batches, endsAtMs: number): void {
  for (const body of bodies) setTime(body, 'endsAt', endsAtMs);
}

/** Overwrites a time of all alerts in a body. This is much faster than building the body again. */
export function setTime(body: Buffer, field: 'startsAt' | 'endsAt', timeMs: number): void {
  const key = Buffer.from(`"${field}":"`);
  const time = Buffer.from(new Date(timeMs).toISOString());
  for (let at = body.indexOf(key); at !== -1; at = body.indexOf(key, at + 1)) time.copy(body, at + key.length);
}

/** Bodies of these alerts. */
export function batchesOf(alerts: readonly PostableAlert[], batch: number): Batches {
  const bodies: Buffer[] = [];
  for (let start = 0; start < alerts.length; start += batch) {
    bodies.push(Buffer.from(JSON.stringify(alerts.slice(start, start + batch))));
  }
  return { bodies, alerts: alerts.length };
}

/** A silence as posted to `/api/v2/silences`. */
export interface PostableSilence {
  matchers: readonly { name: string; value: string; isRegex: boolean; isEqual: boolean }[];
  startsAt: string;
  endsAt: string;
  createdBy: string;
  comment: string;
}

/** One that is active from now on for an hour. */
export function aSilence(matchers: PostableSilence['matchers'], nowMs: number): PostableSilence {
  return {
    matchers,
    startsAt: new Date(nowMs).toISOString(),
    endsAt: new Date(nowMs + 3_600_000).toISOString(),
    createdBy: 'bench',
    comment: 'measuring',
  };
}

/** Duration of the requests. */
export interface Sent {
  seconds: number;
  /** Per request, ms. */
  latenciesMs: number[];
  /** When each request was begun, epoch ms, in the order of the bodies. */
  begunAtMs: number[];
}

/** Sends over keep-alive connections, a new request as soon as one is answered. */
export class Sender {
  private readonly pool: Pool;

  constructor(
    url: string,
    private readonly connections: number,
  ) {
    this.pool = new Pool(url, { connections, pipelining: 1, headersTimeout: 600_000, bodyTimeout: 600_000 });
  }

  async post({ bodies }: Batches): Promise<Sent> {
    const sent: Sent = { seconds: 0, latenciesMs: [], begunAtMs: [] };
    const startMs = performance.now();
    await this.postEach('/api/v2/alerts', bodies, (index, { begunMs }) => {
      sent.begunAtMs[index] = performance.timeOrigin + begunMs;
      sent.latenciesMs.push(performance.now() - begunMs);
    });
    sent.seconds = (performance.now() - startMs) / 1000;
    return sent;
  }

  /** Creates silences and returns their IDs, in the same order. */
  async silence(silences: readonly PostableSilence[]): Promise<string[]> {
    const ids: string[] = [];
    const bodies = silences.map((silence) => Buffer.from(JSON.stringify(silence)));
    await this.postEach('/api/v2/silences', bodies, (index, { text }) => {
      ids[index] = (JSON.parse(text) as { silenceID: string }).silenceID;
    });
    return ids;
  }

  private async postEach(
    path: string,
    bodies: readonly Buffer[],
    answered: (index: number, answer: { begunMs: number; text: string }) => void,
  ): Promise<void> {
    let next = 0;
    const sendOn = async (): Promise<void> => {
      for (let index = next++; index < bodies.length; index = next++) {
        const begunMs = performance.now();
        const { statusCode, body } = await this.pool.request({
          method: 'POST',
          path,
          headers: { 'content-type': 'application/json' },
          body: bodies[index] ?? null,
        });
        const text = await body.text();
        if (statusCode !== 200) throw new Error(`POST ${path}: ${statusCode} ${text}`);
        answered(index, { begunMs, text });
      }
    };
    await Promise.all(Array.from({ length: this.connections }, sendOn));
  }

  /** Reads a path to its end without parsing it. */
  get(path: string): Promise<{ latencyMs: number; body: Buffer }> {
    return this.request('GET', path);
  }

  /** Sends a request without a body. Throws unless the response has the status 200. */
  async request(method: 'GET' | 'POST' | 'DELETE', path: string): Promise<{ latencyMs: number; body: Buffer }> {
    const begunMs = performance.now();
    const { statusCode, body } = await this.pool.request({ method, path });
    const bytes = Buffer.from(await body.arrayBuffer());
    if (statusCode !== 200) throw new Error(`${method} ${path}: ${statusCode} ${bytes.toString()}`);
    return { latencyMs: performance.now() - begunMs, body: bytes };
  }

  async close(): Promise<void> {
    await this.pool.close();
  }
}
