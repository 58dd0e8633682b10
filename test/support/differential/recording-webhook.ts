import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { freePort } from '@tocsin/common/testing/free-port';
import { sleep } from '../wait-for';
import { type Fault, type Scenario } from './scenario';

/** When the steps of a play happen. */
export interface Schedule {
  /** The start of step 0, in epoch milliseconds. */
  readonly startMs: number;
  readonly stepMs: number;
}

/** A webhook's JSON. It has more fields than the test needs to name, and all of them are compared. */
export interface Body {
  readonly [field: string]: unknown;
  readonly groupKey: string;
  readonly alerts: readonly {
    readonly status: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly startsAt: string;
    readonly endsAt: string;
  }[];
}

export interface RecordedRequest {
  readonly scenarioId: string;
  /** The webhook's path and the group key. Requests with the same value form a sequence, whose order is compared. */
  readonly sequence: string;
  /** The step in which the request arrived. */
  readonly step: number;
  readonly method: string;
  readonly url: string;
  /** Names are in lowercase. */
  readonly headers: Readonly<Record<string, string>>;
  /** Null if the request had no body. */
  readonly body: Body | null;
  /** Null if the webhook accepted the request right away. */
  readonly fault: Fault | null;
}

/** What one server sent during a play. */
export interface Recording {
  readonly webhookUrl: string;
  readonly schedule: Schedule;
  readonly requests: readonly RecordedRequest[];
}

export interface Recordings {
  readonly peer: Recording;
  readonly tocsin: Recording;
}

/** How long a slow webhook takes, in steps. This is longer than the `group_interval` of a quick scenario. */
const SLOW_RESPONSE_STEPS = 0.3;

/** The webhooks of all scenarios for one server. They record each request, and misbehave when a step says so. */
export class RecordingWebhook {
  /** In order of arrival, without the requests during an outage, whose number depends on a random backoff. */
  readonly requests: RecordedRequest[] = [];
  /** Set this before the first notification. */
  schedule: Schedule = { startMs: 0, stepMs: 1 };
  private readonly server = createServer((request, response) => {
    // Reading fails if the server under test stops in the middle of a request.
    this.handle(request, response).catch(() => response.destroy());
  });

  private constructor(
    readonly url: string,
    private readonly scenarios: readonly Scenario[],
  ) {}

  static async start(scenarios: readonly Scenario[]): Promise<RecordingWebhook> {
    const port = await freePort();
    const webhook = new RecordingWebhook(`http://127.0.0.1:${port}`, scenarios);
    // Closing an idle connection just as a sender reuses it would be a fault that no step has planned.
    webhook.server.keepAliveTimeout = 0;
    await once(webhook.server.listen(port, '127.0.0.1'), 'listening');
    return webhook;
  }

  async stop(): Promise<void> {
    this.server.close();
    this.server.closeAllConnections();
    await once(this.server, 'close');
  }

  private async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const recorded = this.describe(request, await text(request));
    const { fault, sequence } = recorded;
    if (fault !== 'outage') this.requests.push(recorded);
    if (fault === 'reset') {
      response.destroy();
      return;
    }
    if (fault === 'slow') await sleep(SLOW_RESPONSE_STEPS * this.schedule.stepMs);
    if (fault === 'outage') response.statusCode = 503;
    if (typeof fault === 'number') response.statusCode = fault;
    if (response.statusCode >= 300 && response.statusCode < 400) {
      // A redirected request may have no body, so its URL has to say where it belongs.
      response.setHeader('location', `/${recorded.scenarioId}/moved?sequence=${encodeURIComponent(sequence)}`);
    }
    response.end();
  }

  private describe({ method = '', url = '', headers }: IncomingMessage, bodyText: string): RecordedRequest {
    const { pathname, searchParams } = new URL(url, this.url);
    const scenarioId = pathname.split('/')[1] ?? '';
    const body = bodyText === '' ? null : (JSON.parse(bodyText) as Body);
    const sequence = searchParams.get('sequence') ?? `${pathname} ${body?.groupKey}`;
    const clockStep = Math.floor((Date.now() - this.schedule.startMs) / this.schedule.stepMs);
    const planned = this.scenarios.find(({ id }) => id === scenarioId)?.steps[clockStep];
    const step = planned?.extendsPrevious ? clockStep - 1 : clockStep;
    const isFirst = !this.requests.some((earlier) => earlier.step === step && earlier.sequence === sequence);
    const fault = isFirst ? (planned?.fault ?? null) : null;
    return { scenarioId, sequence, step, method, url, headers: headers as Record<string, string>, body, fault };
  }
}
