import { reasonOf } from '@tocsin/common/log/log';
import { HttpClient } from '@tocsin/http/client/http-client.client';
import { DEFAULT_HTTP_CONFIG, type HttpConfig } from '@tocsin/http/client/http-config';
import { redact } from '@tocsin/http/client/redact';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { httpOutcome } from '../sending/http-outcome';
import type { IntegrationContext } from '../sending/integration-context';
import { abortedOutcome, type Attempt, idempotencyKey, rejected, type Sender } from '../sending/sender';
import { type SnsError, snsErrorOutcome } from './sns-failure';
import { SnsHttp, SnsTransportError } from './sns-http.client';
import { snsMessage } from './sns-message';
import { SnsPublisher } from './sns-publisher.client';
import type { SnsConfig } from './sns.schema';

/** Publishes messages with AWS SNS. */
export class SnsSender implements Sender<Attempt> {
  private readonly http: HttpClient;
  private readonly publisher: SnsPublisher;

  /** Throws when a TLS file cannot be read or used. */
  constructor(
    private readonly config: SnsConfig,
    private readonly context: IntegrationContext,
  ) {
    this.http = new HttpClient(httpConfigOf(config, context.environment['AWS_CA_BUNDLE'] ?? ''), context);
    this.publisher = new SnsPublisher(config, new SnsHttp(this.http));
  }

  async send(attempt: Attempt): Promise<DeliveryOutcome> {
    const rendered = attempt.render((rendering) => snsMessage(this.config, rendering, idempotencyKey(attempt)));
    if (!rendered.ok) return rejected(rendered.error);
    const { apiUrl, input } = rendered.message;
    const { signal } = attempt;
    if (signal.aborted) return abortedOutcome(signal);
    const published = this.publisher.publish(apiUrl, input, signal).then(
      (): DeliveryOutcome => ({ kind: 'delivered' }),
      (error: unknown) => this.failed(error),
    );
    return untilAborted(signal, published);
  }

  async close(): Promise<void> {
    this.publisher.reset();
    await this.http.close();
  }

  private failed(error: unknown): DeliveryOutcome {
    const outcome = this.outcomeOf(error);
    if (outcome.kind === 'delivered') return outcome;
    if (outcome.reason === 'authError') this.publisher.reset();
    const secrets = this.config.sigv4 === null ? [] : [this.config.sigv4.secretKey.reveal()];
    return { ...outcome, message: redact(outcome.message, secrets) };
  }

  private outcomeOf(error: unknown): DeliveryOutcome {
    const nowMs = this.context.clock.nowMs();
    if (error instanceof SnsTransportError) return httpOutcome(error.failure, nowMs);
    const response = errorResponse(error);
    if (response !== null) return snsErrorOutcome(response, nowMs);
    const message = reasonOf(error);
    const text = /region is missing/i.test(message)
      ? 'region not configured in sns.sigv4.region or in default credentials chain'
      : message;
    return { kind: 'retryable', reason: 'other', message: text };
  }
}

/** With `use_aws_http_client` only TLS and proxy are used. Source: Alertmanager, `sns`. */
function httpConfigOf({ httpConfig, useAwsHttpClient }: SnsConfig, caBundle: string): HttpConfig {
  if (!useAwsHttpClient && caBundle === '') return httpConfig;
  const { tls, proxy } = httpConfig;
  const hasCa = tls.ca !== '' || tls.caFile !== '';
  return { ...DEFAULT_HTTP_CONFIG, tls: hasCa ? tls : { ...tls, caFile: caBundle }, proxy };
}

/** Null: there was no response. */
function errorResponse(error: unknown): SnsError | null {
  if (!(error instanceof Error)) return null;
  const { name, message, $metadata, $response } = error as Error & SdkDetails;
  const status = $metadata?.httpStatusCode ?? $response?.statusCode;
  if (status === undefined) return null;
  return { code: name, message, status, headers: $response?.headers ?? {} };
}

/** Members of errors of the SDK. */
interface SdkDetails {
  readonly $metadata?: { readonly httpStatusCode?: number };
  readonly $response?: { readonly statusCode?: number; readonly headers?: Readonly<Record<string, string>> };
}

/** The SDK ignores the signal while it looks for credentials. If it does react to the signal, its outcome is returned. */
function untilAborted(signal: AbortSignal, outcome: Promise<DeliveryOutcome>): Promise<DeliveryOutcome> {
  return new Promise((resolve) => {
    const abort = (): void => void setImmediate(() => resolve(abortedOutcome(signal)));
    signal.addEventListener('abort', abort);
    void outcome.then((outcome) => {
      signal.removeEventListener('abort', abort);
      resolve(outcome);
    });
  });
}
