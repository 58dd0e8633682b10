import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { freePort } from '@tocsin/common/testing/free-port';
import { Webhook } from 'standardwebhooks';
import { sleep } from './wait-for';

/** The secret with which tests sign webhooks. */
export const SIGNING_SECRET = `whsec_${Buffer.alloc(32, 'tocsin').toString('base64')}`;

/** How the sink responds to the next requests. */
export type SinkBehavior =
  /** Responds with 200, after `delayMs` or once `after` has resolved. */
  | { kind: 'accept'; delayMs?: number; after?: Promise<void> }
  /** `retryAfter`: seconds that the sender is asked to wait. */
  | { kind: 'status'; status: number; retryAfter?: number }
  /** Accepts the request and never responds. */
  | { kind: 'hang' }
  /** Does not listen. */
  | { kind: 'refuse' };

/** The parts of Alertmanager's webhook body that tests use. */
export interface WebhookBody {
  receiver: string;
  status: 'firing' | 'resolved';
  /** Tocsin only. */
  notification_reason?: string;
  alerts: {
    status: string;
    labels: Record<string, string>;
    startsAt: string;
    endsAt: string;
    fingerprint: string;
    /** Tocsin only. */
    acknowledgedBy?: string;
  }[];
  groupLabels: Record<string, string>;
  groupKey: string;
}

/** A complete request that the sink received. */
export interface Arrival {
  atMs: number;
  /** Path and query of the URL. */
  path: string;
  body: WebhookBody;
  /** The `Idempotency-Key` header. */
  idempotencyKey?: string;
  /** The `webhook-id` header, if the official verifier accepts the request as signed with `SIGNING_SECRET`. */
  verifiedId?: string | undefined;
  /** Status of the response; null until then. */
  status: number | null;
  /** Time of the response, epoch ms; null until then. */
  respondedAtMs: number | null;
}

/** A webhook receiver that records notifications and can be set to fail. */
export class WebhookSink {
  readonly arrivals: Arrival[] = [];
  private readonly groups = new Map<string, Arrival[]>();
  private readonly held = new Set<ServerResponse>();
  private behavior: SinkBehavior = { kind: 'accept' };
  private server: Server | null = null;
  private listener: (arrival: Arrival) => void = () => {};

  private constructor(private readonly port: number) {}

  static async start(): Promise<WebhookSink> {
    const sink = new WebhookSink(await freePort());
    await sink.listen();
    return sink;
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}/`;
  }

  /** The requests that got a 200, in order. */
  get accepted(): Arrival[] {
    return this.arrivals.filter(({ status }) => status === 200);
  }

  /** The number of open requests that hang, or wait for `after`. */
  get heldRequests(): number {
    return this.held.size;
  }

  /** Values of the group label `group` seen so far. */
  get groupNames(): string[] {
    return [...this.groups.keys()];
  }

  /** Notifications of the group with this value of the label `group`. */
  ofGroup(name: string): readonly Arrival[] {
    return this.groups.get(name) ?? [];
  }

  async behave(behavior: SinkBehavior): Promise<void> {
    this.behavior = behavior;
    if (behavior.kind === 'refuse') await this.close();
    else if (this.server === null) await this.listen();
  }

  /** Calls `listener` for each request before responding to it. */
  onArrival(listener: (arrival: Arrival) => void): void {
    this.listener = listener;
  }

  async stop(): Promise<void> {
    await this.close();
  }

  private async listen(): Promise<void> {
    const server = createServer((request, response) => void this.take(request, response));
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(this.port, '127.0.0.1', resolve);
    });
    this.server = server;
  }

  private async close(): Promise<void> {
    const { server } = this;
    if (server === null) return;
    this.server = null;
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }

  private async take(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const chunks: Buffer[] = [];
    try {
      for await (const chunk of request) chunks.push(chunk as Buffer);
    } catch {
      return; // The sender was killed, so the request is incomplete.
    }
    const bytes = Buffer.concat(chunks);
    const body = JSON.parse(bytes.toString()) as WebhookBody;
    const arrival: Arrival = { atMs: Date.now(), path: request.url ?? '', body, status: null, respondedAtMs: null };
    arrival.idempotencyKey = String(request.headers['idempotency-key']);
    if ('webhook-id' in request.headers) arrival.verifiedId = verify(bytes, request.headers as Record<string, string>);
    this.record(arrival);
    const { behavior } = this;
    this.listener(arrival);
    if (behavior.kind === 'accept' && behavior.delayMs) await sleep(behavior.delayMs);
    this.held.add(response);
    response.once('close', () => this.held.delete(response));
    if (behavior.kind === 'accept') await behavior.after;
    if (behavior.kind === 'hang' || behavior.kind === 'refuse') return;
    this.held.delete(response);
    arrival.status = behavior.kind === 'status' ? behavior.status : 200;
    if (behavior.kind === 'status' && behavior.retryAfter !== undefined) {
      response.setHeader('retry-after', behavior.retryAfter);
    }
    response.writeHead(arrival.status).end();
    arrival.respondedAtMs = Date.now();
  }

  private record(arrival: Arrival): void {
    this.arrivals.push(arrival);
    const name = arrival.body.groupLabels['group'] ?? '';
    const group = this.groups.get(name);
    if (group) group.push(arrival);
    else this.groups.set(name, [arrival]);
  }
}

/** Summarizes a notification by the values of `label`, such as `firing a, b; resolved c`. */
export function gist({ body }: Arrival, label = 'alertname'): string {
  const named = (status: string) =>
    body.alerts
      .filter((alert) => alert.status === status)
      .map((alert) => alert.labels[label] ?? '?')
      .sort()
      .join(', ');
  return (['firing', 'resolved'] as const)
    .filter((status) => named(status) !== '')
    .map((status) => `${status} ${named(status)}`)
    .join('; ');
}

function verify(body: Buffer, headers: Record<string, string>): string | undefined {
  try {
    new Webhook(SIGNING_SECRET).verify(body, headers);
    return headers['webhook-id'];
  } catch {
    return undefined;
  }
}
