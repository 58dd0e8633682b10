import { encodeJson } from '@tocsin/go/encoding/json';
import type { HttpResponse } from '@tocsin/http/client/http-result';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { type DescribeError, httpOutcome, statusOutcome } from './http-outcome';
import type { HttpAttempt, ReceiverRequest } from './sender';

export interface JsonRequestOptions extends Omit<ReceiverRequest, 'body'> {
  /** Default `POST`. */
  readonly method?: 'POST' | 'PUT';
  /** Status codes below 500 after which the request is retried. */
  readonly retryCodes?: ReadonlySet<number>;
  /** Finds the error message in a response. Default: the whole response. */
  readonly describeError?: DescribeError;
  /** The outcome of a response with status 2xx. Default: delivered. */
  successOutcome?(response: HttpResponse): DeliveryOutcome;
}

export const JSON_HEADERS: Readonly<Record<string, string>> = { 'content-type': 'application/json' };

/** Sends a message encoded by `encodeJson`. A string is JSON already. */
export async function sendJson(
  attempt: HttpAttempt,
  url: string,
  message: unknown,
  options: JsonRequestOptions = {},
): Promise<DeliveryOutcome> {
  const body = typeof message === 'string' ? message : encodeJson(message);
  const { method = 'POST', maxBodyBytes, isReadOnly, secrets, successOutcome } = options;
  const result = await attempt.request(method, url, {
    headers: options.headers === undefined ? JSON_HEADERS : { ...JSON_HEADERS, ...options.headers },
    body,
    maxBodyBytes,
    isReadOnly,
    secrets,
    hidesSuccess: successOutcome !== undefined,
  });
  const outcomeOf = successOutcome === undefined ? statusOutcome : httpOutcome;
  const outcome = outcomeOf(result, attempt.nowMs(), options.retryCodes, options.describeError);
  if (outcome.kind !== 'delivered' || result.kind !== 'response') return outcome;
  return options.successOutcome?.(result) ?? outcome;
}

/** Sends one message after the other, up to the first that is not accepted. The next attempt repeats all. */
export async function sendInOrder<Message>(
  messages: readonly Message[],
  send: (message: Message) => Promise<DeliveryOutcome>,
): Promise<DeliveryOutcome> {
  for (const message of messages) {
    const outcome = await send(message);
    if (outcome.kind !== 'delivered') return outcome;
  }
  return { kind: 'delivered' };
}
