import { HttpPeer } from '@tocsin/http/testing/http-peer';

interface Event {
  readonly routing_key: string;
  readonly dedup_key: string;
  readonly event_action: 'trigger' | 'acknowledge' | 'resolve';
}

/** PagerDuty's Events API v2, as far as it opens and resolves incidents. */
export class FakePagerduty {
  /** What people notice, such as `opened service-a` and `resolved service-a`. */
  readonly changes: string[] = [];
  private readonly open = new Set<string>();

  private constructor(private readonly server: HttpPeer) {}

  static async start(): Promise<FakePagerduty> {
    const server = await HttpPeer.start();
    const pagerduty = new FakePagerduty(server);
    server.answer = ({ body }, response) => {
      pagerduty.take(JSON.parse(body) as Event);
      response.writeHead(202).end('{"status":"success"}');
    };
    return pagerduty;
  }

  get url(): string {
    return `${this.server.origin()}/v2/enqueue`;
  }

  /** Number of accepted events. */
  get events(): number {
    return this.server.requests.length;
  }

  stop(): Promise<void> {
    return this.server.stop();
  }

  private take({ routing_key: service, dedup_key: key, event_action: action }: Event): void {
    const incident = `${service} ${key}`;
    if (action === 'trigger' && !this.open.has(incident)) {
      this.open.add(incident);
      this.changes.push(`opened ${service}`);
    }
    if (action === 'resolve' && this.open.delete(incident)) this.changes.push(`resolved ${service}`);
  }
}
