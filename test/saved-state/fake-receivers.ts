import { createServer, type Server } from 'node:http';
import { SmtpPeer } from '@tocsin/notifier/receivers/integrations/email/testing/smtp-peer';
import { getPort } from '../support/get-port';
import { RECEIVERS_URL, SMARTHOST } from './scenario';

interface WebhookAlert {
  readonly status: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** One request. */
export interface Received {
  readonly path: string;
  readonly body: Buffer;
  /** The status answered. Null if the request hangs. */
  readonly status: number | null;
}

/** What every request is answered with: Slack's API names the message it posted, webhooks ignore it. */
export const SLACK_ANSWER = { ok: true, ts: '1700000000.000100', channel: 'C0123456789' };

/** Webhooks, Slack and a remote-write endpoint on one port, each at a path of its own, and a mail server. */
export class FakeReceivers {
  readonly received: Received[] = [];

  /** Decides by path what is answered. */
  statusOf: (path: string) => number | null = () => 200;

  private constructor(
    private readonly server: Server,
    readonly smtp: SmtpPeer,
    /** The SMTP codes with which the mail server rejects or defers recipients. */
    readonly codesByAddress: Map<string, number>,
  ) {}

  static async start(): Promise<FakeReceivers> {
    const server = createServer();
    const codesByAddress = new Map<string, number>();
    const smtp = await SmtpPeer.start({
      onRcptTo: ({ address }, _, done) => {
        const responseCode = codesByAddress.get(address);
        done(responseCode === undefined ? undefined : Object.assign(new Error('not accepted'), { responseCode }));
      },
    });
    const receivers = new FakeReceivers(server, smtp, codesByAddress);
    server.on('request', (request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        const status = receivers.receive(request.url ?? '', Buffer.concat(chunks));
        if (status === null) return;
        response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(SLACK_ANSWER));
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return receivers;
  }

  get url(): string {
    return `http://127.0.0.1:${getPort(this.server.address())}`;
  }

  /** Returns the text with these servers' addresses instead of their placeholders. */
  fillInAddresses(text: string): string {
    return text.replaceAll(RECEIVERS_URL, this.url).replaceAll(SMARTHOST, `127.0.0.1:${this.smtp.port}`);
  }

  /** Accepted bodies of a path. */
  bodies(path: string): Buffer[] {
    return this.received.filter((one) => one.path === path && one.status === 200).map(({ body }) => body);
  }

  /** Accepted webhooks of all paths in short, such as `firing Open a` or `firing Closing b; resolved Closing a`. */
  get notifications(): string[] {
    const accepted = this.received.filter(({ path, status }) => path.startsWith('/webhook') && status === 200);
    return accepted.map(({ body }) => summaryOf((JSON.parse(body.toString()) as { alerts: WebhookAlert[] }).alerts));
  }

  async stop(): Promise<void> {
    await this.smtp.stop();
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }

  private receive(path: string, body: Buffer): number | null {
    const status = this.statusOf(path);
    this.received.push({ path, body, status });
    return status;
  }
}

function summaryOf(alerts: readonly WebhookAlert[]): string {
  return ['firing', 'resolved']
    .map((status) => {
      const names = alerts.filter((alert) => alert.status === status).map(({ labels }) => nameOf(labels));
      return names.length === 0 ? '' : `${status} ${names.sort().join(', ')}`;
    })
    .filter((part) => part !== '')
    .join('; ');
}

/** Alerts of the scenario differ in `alertname` and `instance`. */
function nameOf({ alertname = '', instance = '' }: Readonly<Record<string, string>>): string {
  return `${alertname} ${instance}`;
}
