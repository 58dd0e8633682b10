import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { createFailureLog, describeError } from '@tocsin/common/log/log';
import { toStackField } from '@tocsin/common/log/stack';
import { MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import { type Backoff, getBackoffMs } from '@tocsin/common/time/backoff';
import { Clock, sleep } from '@tocsin/common/time/clock';
import { HttpClient } from '@tocsin/http/client/http-client';
import { excerpt } from '@tocsin/http/client/http-result';
import { Platform } from '@tocsin/state/instance/platform';
import { OutgoingContext } from '../../receivers/sending/sender';
import { ActiveOnCall } from '../active-on-call';
import { buttonMetrics } from '../on-call.metrics';
import { ButtonPressesService } from './button-presses.service';
import { type ButtonChat, CHAT_NAMES } from './chat-buttons.schema';
import { type ChatEndpoint, listChatEndpoints } from './chat-connection';
import { listenToSlack } from './slack-socket.client';
import { pollTelegram } from './telegram-polling.client';

const LISTENERS = { slack: listenToSlack, telegram: pollTelegram };
const BACKOFF: Backoff = { firstMs: 1_000, maxMs: 30_000 };
const MAX_ERROR_LENGTH = 300;

/** A service that closes more than `MAX_BRIEF_CONNECTIONS` in a row, each within `BRIEF_MS`, counts as failing. */
const BRIEF_MS = 5_000;
const MAX_BRIEF_CONNECTIONS = 5;

interface Connection {
  readonly chat: ButtonChat;
  readonly closing: AbortController;
  state: 'connecting' | 'connected' | { readonly error: string };
}

/** Keeps the outgoing connections open over which Slack and Telegram report button presses. */
@Injectable()
export class ChatConnectionsService {
  /** By the key from `listChatEndpoints`. */
  private readonly connections = new Map<string, Connection>();
  private isRunning = false;

  constructor(
    private readonly active: ActiveOnCall,
    private readonly presses: ButtonPressesService,
    private readonly outgoing: OutgoingContext,
    private readonly platform: Platform,
    private readonly clock: Clock,
    registry: MetricsRegistry,
  ) {
    const { connected } = registerMetrics(registry, buttonMetrics);
    registry.beforeScrape(() => {
      connected.reset();
      for (const [chat, all] of Map.groupBy(this.connections.values(), ({ chat }) => chat)) {
        connected.set({ chat }, all.every(({ state }) => state === 'connected') ? 1 : 0);
      }
    });
  }

  @OnStart('intake')
  start(): void {
    this.isRunning = true;
    this.followConfig();
  }

  @OnStop('intake', 'connections to chats')
  stop(): void {
    this.isRunning = false;
    this.followConfig();
  }

  /** Opens and closes connections to match the running configuration. Those whose settings are unchanged stay open. */
  followConfig(): void {
    const endpoints = this.isRunning ? listChatEndpoints(this.active) : new Map<string, ChatEndpoint>();
    for (const [key, { closing }] of this.connections) {
      if (endpoints.has(key)) continue;
      closing.abort();
      this.connections.delete(key);
    }
    for (const [key, endpoint] of endpoints) {
      if (this.connections.has(key)) continue;
      const connection: Connection = { chat: endpoint.chat, closing: new AbortController(), state: 'connecting' };
      this.connections.set(key, connection);
      void this.stayConnected(endpoint, connection);
    }
  }

  /** Lists the connections of this notifier that fail. `service` is a name such as `Slack`. */
  listFailures(): { readonly service: string; readonly error: string }[] {
    return [...this.connections.values()].flatMap(({ chat, state }) =>
      typeof state === 'string' ? [] : [{ service: CHAT_NAMES[chat], error: state.error }],
    );
  }

  /** Reconnects with a backoff until the connection is closed. Never rejects. */
  private async stayConnected(endpoint: ChatEndpoint, connection: Connection): Promise<void> {
    const { clock, platform } = this;
    const { chat } = endpoint;
    const { signal } = connection.closing;
    const failureLog = createFailureLog(platform.log);
    let attempts = 0;
    let briefConnections = 0;
    const report = (reason: string | null, thrown?: unknown): void => {
      if (reason === null) {
        attempts = 0;
        connection.state = 'connected';
        return failureLog.recovered('Connected to chat service', { chat });
      }
      const error = excerpt(reason, MAX_ERROR_LENGTH);
      connection.state = { error };
      failureLog.failed('Cannot connect to chat service; button presses may not arrive', error, {
        chat,
        ...toStackField(thrown),
      });
    };
    const press = (payload: unknown) => this.presses.receive(chat, payload);
    const isClustered = platform.backend.kind === 'redis';

    while (!signal.aborted) {
      let http: HttpClient | undefined;
      try {
        http = new HttpClient(endpoint.httpConfig, this.outgoing);
        const startMs = clock.nowMs();
        await LISTENERS[chat](endpoint, { http, clock, signal, isClustered, report, press });
        briefConnections = clock.nowMs() - startMs < BRIEF_MS ? briefConnections + 1 : 0;
        if (briefConnections > MAX_BRIEF_CONNECTIONS) {
          attempts = briefConnections - MAX_BRIEF_CONNECTIONS;
          throw new Error(`${CHAT_NAMES[chat]} closes each connection immediately`);
        }
        // Slack closes each connection after a few hours, which isn't a failure.
        connection.state = 'connecting';
      } catch (error) {
        if (!signal.aborted) report(describeError(error), error);
      }
      void http?.close();
      attempts++;
      await sleep(clock, getBackoffMs(attempts, BACKOFF), signal);
    }
  }
}
