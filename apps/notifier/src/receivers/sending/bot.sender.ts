import { encodeJson } from '@tocsin/go/encoding/json';
import type { DeliveryOutcome } from '../delivery';
import { getStringProperty, parseJsonObject, RETRY_429, toDeliveryOutcome } from './http-outcome';
import { JSON_HEADERS } from './http.sender';
import { DELIVERED, type HttpAttempt, retryable } from './sender';

/** How a group chat's bot reports the result of a request in the body of its response. */
export interface BotProtocol {
  /** The name of the service, for error messages. */
  readonly service: string;
  /** The JSON properties that hold the result code and its explanation. */
  readonly codeProperty: string;
  readonly textProperty: string;
  readonly isRateLimit: (code: number, text: string) => boolean;
}

/** The code with which DingTalk and WeCom report a temporary failure of their own. */
const SYSTEM_BUSY = -1;

/** The services count messages per minute, and their responses don't say how long to wait. */
const RATE_LIMIT_PAUSE_MS = 60_000;

/**
 * Posts a message to a bot of DingTalk, Feishu, or WeCom. These services report errors with status 200, so only the
 * code 0 confirms a message. `secrets` are parts of the message that must not appear in errors.
 */
export async function sendToBot(
  attempt: HttpAttempt,
  protocol: BotProtocol,
  url: string,
  message: object,
  secrets: readonly string[] = [],
): Promise<DeliveryOutcome> {
  const request = { headers: JSON_HEADERS, body: encodeJson(message), secrets, hidesSuccess: true };
  const result = await attempt.request('POST', url, request);
  const byStatus = toDeliveryOutcome(result, attempt.nowMs(), RETRY_429);
  if (result.kind === 'error' || byStatus.kind === 'retryable') return byStatus;
  const byBody = classifyBody(result.body, protocol);
  // Feishu can also report its rate limit with status 400.
  const isRateLimited = byBody.kind === 'retryable' && byBody.reason === 'rateLimited';
  return byStatus.kind === 'delivered' || isRateLimited ? byBody : byStatus;
}

/** Classifies a response by its code. A body without one, such as a proxy's login screen, is retried. */
function classifyBody(body: string, protocol: BotProtocol): DeliveryOutcome {
  const json = parseJsonObject(body) ?? {};
  const code = parseCode(json[protocol.codeProperty]);
  if (code === null) return retryable(`not a response from ${protocol.service}: ${body || 'it is empty'}`);
  if (code === 0) return DELIVERED;
  const text = getStringProperty(json, protocol.textProperty);
  const message = `error ${code} from ${protocol.service}: ${text}`;
  if (protocol.isRateLimit(code, text)) {
    return { kind: 'retryable', reason: 'rateLimited', message, retryAfterMs: RATE_LIMIT_PAUSE_MS };
  }
  if (code === SYSTEM_BUSY) return { kind: 'retryable', reason: 'serverError', message };
  return { kind: 'rejected', reason: 'clientError', message };
}

/** Returns null if the value isn't a code. DingTalk's documentation shows codes both as numbers and as strings. */
function parseCode(value: unknown): number | null {
  if (typeof value === 'number') return value;
  return typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : null;
}
