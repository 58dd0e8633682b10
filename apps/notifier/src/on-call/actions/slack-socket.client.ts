import type { Duplex } from 'node:stream';
import type { Logger, SocketModeOptions } from '@slack/socket-mode';
import { resultWithin } from '@tocsin/common/time/clock';
import { failure } from '@tocsin/http/client/exchange';
import { describeNetworkError } from '@tocsin/http/client/http-result';
import { redact } from '@tocsin/http/client/redact';
import { toDeliveryOutcome } from '../../receivers/sending/http-outcome';
import { readSetting } from '../../receivers/sending/secret-file.loader';
import type { ChatEndpoint, ChatSession } from './chat-connection';

const CONNECT_TIMEOUT_MS = 15_000;

type FetchFunction = NonNullable<NonNullable<SocketModeOptions['clientOptions']>['fetch']>;

const ignore = (): void => {};

/** Receives button presses over one Socket Mode connection. Resolves when it closes, and throws if it can't be opened. */
export async function listenToSlack(endpoint: ChatEndpoint, session: ChatSession): Promise<void> {
  const { http, clock, signal } = session;
  const appToken = await readSetting(endpoint.token, endpoint.tokenFile, 'app_level_token_file');
  const { SocketModeClient, LogLevel } = await import('@slack/socket-mode');
  signal.throwIfAborted();

  // The SDK doesn't report why a connection failed, and doesn't destroy the socket of one that hangs.
  let networkError: Error | undefined;
  let socket: Duplex | undefined;
  const onError = (error: Error): void => void (networkError = error);
  const dispatcher = http.createDispatcher({ onError, onUpgrade: (upgraded) => (socket = upgraded) });
  // The default logger would write to the console, in another format than Tocsin's log.
  const levels = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  const logger: Logger = { ...levels, setName: ignore, setLevel: ignore, getLevel: () => LogLevel.ERROR };
  class TolerantClient extends SocketModeClient {
    /** Ignores a malformed message, such as `null`, which the SDK would turn into an unhandled rejection. */
    protected override onWebSocketMessage(data: string | ArrayBuffer, isBinary: boolean): Promise<void> {
      return super.onWebSocketMessage(data, isBinary).catch(ignore);
    }
  }
  const client = new TolerantClient({
    appToken,
    dispatcher,
    logger,
    // The SDK's own reconnect ends in an unhandled rejection if Slack has revoked the token.
    autoReconnectEnabled: false,
    clientOptions: {
      slackApiUrl: endpoint.apiUrl,
      fetch: createFetch(session, appToken, onError),
      retryConfig: { retries: 0 },
    },
  });
  client.on('interactive', ({ body, ack }: { body: unknown; ack: () => Promise<void> }) => {
    // The press counts even if the connection closes before Slack gets the confirmation.
    ack().catch(ignore);
    void session.press(body);
  });

  const closed = new Promise<null>((resolve) => client.once('disconnected', () => resolve(null)));
  const disconnect = (): void => void client.disconnect();
  signal.addEventListener('abort', disconnect);
  try {
    const opened = await resultWithin(clock, CONNECT_TIMEOUT_MS, Promise.race([closed, client.start()]));
    if (opened === null) throw new Error('Slack did not accept the WebSocket connection');
    session.report(null);
    await closed;
  } catch (error) {
    const { message } = failure(networkError ?? error);
    throw new Error(redact(describeNetworkError(message), [appToken]));
  } finally {
    signal.removeEventListener('abort', disconnect);
    await client.disconnect();
    socket?.destroy();
  }
}

/** Returns a `fetch` for the SDK's API calls. Unlike its own, this one limits responses and keeps secrets out of errors. */
function createFetch(session: ChatSession, appToken: string, onError: (error: Error) => void): FetchFunction {
  const { http, clock, signal } = session;
  return async (url, { headers, body } = {}) => {
    const result = await http.post(String(url), {
      headers: Object.fromEntries(new Headers(headers)),
      body: typeof body === 'string' ? body : '',
      secrets: [appToken],
      timeoutMs: CONNECT_TIMEOUT_MS,
      signal,
    });
    const outcome = toDeliveryOutcome(result, clock.nowMs());
    if (outcome.kind === 'delivered') return new Response(result.kind === 'response' ? result.body : '');
    const error = new Error(outcome.message);
    onError(error);
    throw error;
  };
}
