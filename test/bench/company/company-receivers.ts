import { once } from 'node:events';
import { createServer } from 'node:http';
import { getPort } from '../../support/get-port';
import { waitForCount } from '../helper-process';
import { toNotificationKey } from './company-present';

/** Alertmanager works on all groups at the same time, so its first notification can take long. */
const STALL_LIMIT_MS = 120_000;

/** A server that stands in for Slack, PagerDuty, and webhooks. A request's path is the name of its receiver. */
export class CompanyReceivers {
  private readonly receivedKeys: string[] = [];
  private readonly server = createServer({ keepAliveTimeout: STALL_LIMIT_MS }, (request, response) => {
    let body = '';
    request.setEncoding('utf8');
    request.on('data', (chunk: string) => (body += chunk));
    request.on('end', () => {
      this.receivedKeys.push(toNotificationKey(request.url?.slice(1) ?? '', body));
      response.end('ok');
    });
  });

  private constructor(private readonly expectedKeys: readonly string[]) {}

  static async start(expectedKeys: readonly string[]): Promise<CompanyReceivers> {
    const receivers = new CompanyReceivers(expectedKeys);
    await once(receivers.server.listen(0, '127.0.0.1'), 'listening');
    return receivers;
  }

  get url(): string {
    return `http://127.0.0.1:${getPort(this.server.address())}`;
  }

  /** Waits for the expected notifications. Throws unless each has arrived exactly once, and no other has. */
  async expectNotifications(): Promise<void> {
    const { expectedKeys, receivedKeys } = this;
    await waitForCount('notifications', expectedKeys.length, async () => receivedKeys.length, STALL_LIMIT_MS);
    const missing = expectedKeys.filter((key) => !receivedKeys.includes(key));
    if (missing.length > 0)
      throw new Error(`${missing.length} notifications are missing or have other alerts, such as ${missing[0]}`);
    const surplus = receivedKeys.length - expectedKeys.length;
    if (surplus > 0) throw new Error(`got ${surplus} notifications too many`);
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await once(this.server.close(), 'close');
  }
}
