import { type PeerHandler, HttpPeer, type ReceivedRequest } from '@tocsin/http/testing/http-peer';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Templates } from './templates/templates';
import { BROKEN, fakeTemplates } from './templates/testing/fake-templates';
import type { DeliveryOutcome } from './delivery';
import type { Integration, Notification } from './integration';
import type { NotifiedAlert } from '../storage/notifications/notification-record';

/** An HTTP integration, as the contract tests it. */
export interface HttpIntegrationUnderTest {
  readonly kind: string;
  /** Creates an integration that sends to this address, without a timeout of its own. Each secret in its
   *  configuration is `secret`. With `broken`, a template of its message (not of its address) is `{{ broken }}`,
   *  which fails. */
  create(address: string, secret: string, templates: Templates, broken?: 'broken'): Integration;
  /** Default true. */
  readonly hasTemplates?: boolean;
  /** The receiver's response to an accepted notification. */
  readonly success: PeerHandler;
  /** Further fields of the outcome `delivered`. */
  readonly kept?: object;
  /** HTTP status codes after which the notification is retried. */
  readonly retried: readonly number[];
  readonly rejected: readonly number[];
  /** Responses with status 2xx that report an error, and their outcome. If absent, only the status counts. */
  readonly refusals?: readonly (readonly [what: string, answer: PeerHandler, outcome: 'retryable' | 'rejected'])[];
  /** Whether one notification may take several requests. Default false. */
  readonly sendsSeveral?: boolean;
  /** Whether the integration reads the header `Retry-After`. Default true. */
  readonly readsRetryAfter?: boolean;
  /** Outcome of a network error. Default `retryable`. */
  readonly networkError?: 'retryable' | 'rejected';
  /** Returns an error if the requests for 10 000 alerts exceed a limit of the receiver. */
  tooLarge?(requests: readonly ReceivedRequest[]): string | undefined;
}

/** Result of `{{ huge }}`: longer than every limit, with characters of several bytes that must not be cut. */
const HUGE = '😀ä"\\<&>\u2028'.repeat(20_000);
const templates = fakeTemplates({ huge: HUGE });

/** Every HTTP integration must pass this. */
export function httpIntegrationContract(subject: HttpIntegrationUnderTest): void {
  const secret = 'canary-0123456789';

  async function outcomeOf(answer: PeerHandler, signal = new AbortController().signal): Promise<DeliveryOutcome> {
    const peer = await startPeer(answer);
    const integration = subject.create(peer.origin(), secret, templates);
    const outcome = await integration.notify(aNotification(), signal);
    expect(JSON.stringify(outcome)).not.toContain(secret);
    return outcome;
  }

  describe(`${subject.kind} integration`, () => {
    it('has a key of receiver, kind and index', () => {
      const integration = subject.create('http://127.0.0.1:1', secret, templates);
      const { kind, key, receiver, index } = integration;
      expect(kind).toBe(subject.kind);
      expect(key).toBe(`${receiver}/${kind}/${index}`);
    });

    it('reports an accepted notification as delivered', async () => {
      expect(await outcomeOf(subject.success)).toEqual({ kind: 'delivered', ...subject.kept });
    });

    it("doesn't modify its notification, whose labels it shares with the alert store (Prom#17063)", async () => {
      const peer = await startPeer(subject.success);
      const integration = subject.create(peer.origin(), secret, templates);
      const alerts = ['b', 'a'].map((alertname) => aNotifiedAlert({ fingerprint: alertname, labels: { alertname } }));
      const notification = aNotification({ alerts });
      const before = JSON.stringify(notification);
      await integration.notify(notification, new AbortController().signal);
      expect(JSON.stringify(notification)).toBe(before);
    });

    it('reports an error in a response with status 2xx', async () => {
      for (const [what, answer, kind] of subject.refusals ?? []) {
        expect(await outcomeOf(answer), what).toMatchObject({ kind, message: expect.stringMatching(/./) });
      }
    });

    it('sends each request with an idempotency key, which is the same in each attempt', async () => {
      const peer = await startPeer(subject.success);
      const integration = subject.create(peer.origin(), secret, templates);
      const { signal } = new AbortController();
      const keys: unknown[][] = [];
      for (const sequence of [1, 1, 2]) {
        const before = peer.requests.length;
        await integration.notify(aNotification({ sequence }), signal);
        keys.push(peer.requests.slice(before).map(({ headers }) => headers['idempotency-key']));
      }
      const [first, again, next] = keys;
      expect(new Set(first).size).toBe(first?.length);
      expect(first).toEqual(expect.arrayContaining([expect.stringMatching(/^[0-9a-f]{64}$/)]));
      expect(again).toEqual(first?.slice(-(again?.length ?? 0)));
      expect(next).not.toEqual(first);
    });

    if (subject.hasTemplates !== false) {
      it('sends the fallback message if a template fails', async () => {
        const peer = await startPeer(subject.success);
        const integration = subject.create(peer.origin(), secret, templates, 'broken');
        const outcome = await integration.notify(aNotification(), new AbortController().signal);
        expect(outcome).toMatchObject({ kind: 'delivered', fallbackReason: BROKEN });
        const sent = peer.requests
          .map(({ target, body }) => decodeURIComponent(target.replaceAll('+', ' ')) + body)
          .join();
        expect(sent).toContain('DiskFull');
        expect(sent).toContain('it is broken');
      });
    }

    it('keeps a notification with 10 000 alerts within the limits of the receiver', async () => {
      const peer = await startPeer(subject.success);
      const integration = subject.create(peer.origin(), secret, templates);
      const alerts = manyAlerts();
      const outcome = await integration.notify(aNotification({ alerts }), new AbortController().signal);
      expect(outcome).toMatchObject({ kind: 'delivered' });
      expect(subject.tooLarge?.(peer.requests)).toBeUndefined();
      for (const { body, headers } of peer.requests) {
        expect(body.isWellFormed() && !body.includes('\ufffd')).toBe(true);
        if (headers['content-type'] === 'application/json') JSON.parse(body);
      }
    });

    it.each(subject.retried)('retries after status %i', async (status) => {
      const outcome = await outcomeOf((_, response) => response.writeHead(status).end('why'));
      expect(outcome).toMatchObject({ kind: 'retryable', message: expect.stringContaining('why') });
    });

    it.each(subject.rejected)('does not retry after status %i', async (status) => {
      const outcome = await outcomeOf((_, response) => response.writeHead(status).end('why'));
      expect(outcome).toMatchObject({ kind: 'rejected', message: expect.stringContaining('why') });
    });

    it('reports only the beginning of a long response, on one line', async () => {
      const [status = 500] = subject.retried;
      const page = `<html>\n  <h1>Bad gateway</h1>\n${'😀'.repeat(20_000)}</html>`;
      const outcome = await outcomeOf((_, response) => response.writeHead(status).end(page));
      const { message } = outcome as { message: string };
      expect(message).toMatch(/<html> <h1>Bad gateway<\/h1> 😀+…$/u);
      expect(message.length).toBeLessThanOrEqual(1_000);
    });

    it('does not report the links of the notification if the receiver repeats them', async () => {
      const [status = 500] = subject.retried;
      const peer = await startPeer((_, response) => response.writeHead(status).end('unexpected T0kenToAcknowledge'));
      const integration = subject.create(peer.origin(), secret, templates);
      const links = { acknowledge: 'http://t.test/a/T0kenToAcknowledge', silence: 'http://t.test/a/T0kenToSilence' };
      const outcome = await integration.notify(aNotification({ links }), new AbortController().signal);
      expect(outcome).toMatchObject({ message: expect.stringContaining('unexpected <redacted>') });
    });

    if (subject.readsRetryAfter !== false) {
      it('reads how long to wait from `Retry-After`', async () => {
        const [status = 500] = subject.retried;
        const outcome = await outcomeOf((_, response) => response.writeHead(status, { 'retry-after': '7' }).end());
        expect(outcome).toMatchObject({ kind: 'retryable', retryAfterMs: 7_000 });
      });
    }

    const timedOut = { kind: 'retryable', reason: 'contextDeadlineExceeded' };
    it.each<[string, PeerHandler, object]>([
      ['hangs', () => {}, timedOut],
      [
        'hangs after the headers',
        (_, response) => response.writeHead(200).write('x'),
        subject.refusals === undefined && subject.sendsSeveral !== true ? { kind: 'delivered' } : timedOut,
      ],
    ])('ends at the timeout if the receiver %s', async (_, answer, expected) => {
      const limit = new AbortController();
      const hang: PeerHandler = (request, response, incoming) => {
        answer(request, response, incoming);
        // Two timers, so that the client has read the response before the abort.
        setTimeout(() => setTimeout(() => limit.abort(new DOMException('', 'TimeoutError')), 25), 25);
      };
      expect(await outcomeOf(hang, limit.signal)).toMatchObject(expected);
    });

    it('ends when it is cancelled', async () => {
      const cancelled = new AbortController();
      const outcome = await outcomeOf(() => cancelled.abort(), cancelled.signal);
      expect(outcome).toMatchObject({ kind: 'retryable', reason: 'contextCanceled' });
    });

    it.each<[string, PeerHandler]>([
      ['breaks the connection', (_, response) => response.destroy()],
      ['does not respond with HTTP', (_, __, incoming) => incoming.socket.end('nonsense\r\n\r\n')],
    ])('reports a network error if the receiver %s', async (_, answer) => {
      expect(await outcomeOf(answer)).toMatchObject({ kind: subject.networkError ?? 'retryable', reason: 'other' });
    });

    it('hides secrets that the receiver sends back', async () => {
      const [status = 500] = subject.rejected;
      const outcome = await outcomeOf((request, response) => {
        response.writeHead(status).end(`${request.target} ${JSON.stringify(request.headers)} ${request.body}`);
      });
      expect(outcome).toMatchObject({ kind: subject.rejected.length > 0 ? 'rejected' : 'retryable' });
    });

    it('hides secrets if the connection is refused', async () => {
      const integration = subject.create('http://127.0.0.1:1', secret, templates);
      const outcome = await integration.notify(aNotification(), new AbortController().signal);
      expect(outcome).toMatchObject({ kind: subject.networkError ?? 'retryable', reason: 'other' });
      expect(JSON.stringify(outcome)).not.toContain(secret);
    });
  });
}

async function startPeer(answer: PeerHandler): Promise<HttpPeer> {
  const peer = await HttpPeer.start(answer);
  onTestFinished(() => peer.stop());
  return peer;
}

/** A first notification with one firing alert. */
export function aNotification(overrides: Partial<Notification> = {}): Notification {
  return {
    reason: 'first notification',
    sequence: 1,
    groupKey: '{}:{alertname="DiskFull"}',
    groupLabels: { alertname: 'DiskFull' },
    routeLabels: {},
    receiverData: {},
    previous: null,
    alerts: [aNotifiedAlert()],
    ...overrides,
  };
}

export function aNotifiedAlert(overrides: Partial<NotifiedAlert> = {}): NotifiedAlert {
  return {
    fingerprint: '5ae90ff6f82ebe6b',
    labels: { alertname: 'DiskFull', instance: 'a' },
    annotations: { summary: 'Disk is full' },
    startsAtMs: Date.UTC(2026, 0, 1),
    endsAtMs: 0,
    startsAtOffsetMin: 0,
    endsAtOffsetMin: 0,
    generatorURL: 'http://prometheus/graph',
    version: 1,
    ...overrides,
  };
}

/** 10 000 alerts with characters of up to four bytes. */
export function manyAlerts(): NotifiedAlert[] {
  return Array.from({ length: 10_000 }, (_, at) =>
    aNotifiedAlert({
      fingerprint: at.toString(16).padStart(16, '0'),
      labels: { alertname: 'DiskFull', instance: `host-${at} 😀` },
      annotations: { summary: 'Die Platte läuft über "\u2028<&>\\ 💾' },
    }),
  );
}
