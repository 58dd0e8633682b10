import type { SNSClient } from '@aws-sdk/client-sns';
import { runToCompletion } from '@tocsin/common/time/slices';
import { describeError } from '@tocsin/common/log/log';
import type { TextMap } from '@tocsin/go/maps';
import { HttpClient } from '@tocsin/http/client/http-client';
import { DEFAULT_HTTP_CONFIG, type HttpConfig } from '@tocsin/http/client/http-config';
import { isSuccess } from '@tocsin/http/client/http-result';
import { redact } from '@tocsin/http/client/redact';
import type { DeliveryOutcome } from '../../delivery';
import { toDeliveryOutcome } from '../../sending/http-outcome';
import {
  abortedOutcome,
  type Attempt,
  computeIdempotencyKey,
  DELIVERED,
  type IntegrationContext,
  retryable,
  type Sender,
  untilAborted,
} from '../../sending/sender';
import { SnsHttp, SnsTransportError } from './sns-http.client';
import { buildSnsMessage, type SnsMessage } from './sns-message';
import type { SnsConfig } from './sns.schema';

/** Matches the AWS error names for throttling. They come with status 400 instead of 429. */
const THROTTLED = /throttl|toomanyrequests|requestlimitexceeded|slowdown/i;

/** Publishes notifications to AWS SNS. The AWS SDK is loaded lazily, when the first message is sent. */
export class SnsSender implements Sender {
  private readonly http: HttpClient;
  private client: { readonly apiUrl: string; readonly sns: SNSClient } | null = null;

  /** Throws when a TLS file cannot be read or used. */
  constructor(
    private readonly config: SnsConfig,
    private readonly context: IntegrationContext,
  ) {
    this.http = new HttpClient(getHttpConfig(config, context.environment['AWS_CA_BUNDLE'] ?? ''), context);
  }

  async send(attempt: Attempt): Promise<DeliveryOutcome> {
    const toKey = (content: string): string => runToCompletion(computeIdempotencyKey(attempt, [content]));
    const message = attempt.render((rendering) => buildSnsMessage(this.config, rendering, toKey));
    const { signal } = attempt;
    if (signal.aborted) return abortedOutcome(signal);
    const published = this.publish(message, attempt).catch((error: unknown) => {
      attempt.logIfBug(error);
      return this.failed(error);
    });
    return untilAborted(signal, published);
  }

  async close(): Promise<void> {
    this.reset();
    await this.http.close();
  }

  /** Rejects with the error of the SDK. */
  private async publish({ apiUrl, input }: SnsMessage, { signal, onResponse }: Attempt): Promise<DeliveryOutcome> {
    const { PublishCommand } = await import('@aws-sdk/client-sns');
    const sns = await this.clientFor(apiUrl);
    const { $metadata, MessageId } = await sns.send(new PublishCommand(input), { abortSignal: signal });
    // Only the ID is shown, because the HTTP client hasn't removed secrets from this response.
    const isId = MessageId !== undefined && /^[\da-f-]+$/.test(MessageId);
    onResponse?.({ status: $metadata.httpStatusCode ?? 200, body: isId ? `MessageId ${MessageId}` : '' });
    return DELIVERED;
  }

  /** Discards the SDK client, so that the next message loads fresh credentials. */
  private reset(): void {
    this.client?.sns.destroy();
    this.client = null;
  }

  private async clientFor(apiUrl: string): Promise<SNSClient> {
    if (this.client?.apiUrl === apiUrl) return this.client.sns;
    this.reset();
    const { SNSClient } = await import('@aws-sdk/client-sns');
    const { sigv4 } = this.config;
    const common = {
      requestHandler: new SnsHttp(this.http),
      // Turn off the SDK's retries, because the notifier does its own and counts them in its metrics.
      maxAttempts: 1,
      ...(sigv4 && sigv4.region !== '' && { region: sigv4.region }),
      ...(sigv4 && sigv4.profile !== '' && { profile: sigv4.profile }),
    };
    const credentials = sigv4 && (await loadCredentials(sigv4, common));
    const sns = new SNSClient({
      ...common,
      ...(credentials && { credentials }),
      ...(apiUrl !== '' && { endpoint: apiUrl }),
    });
    this.client = { apiUrl, sns };
    return sns;
  }

  private failed(error: unknown): DeliveryOutcome {
    const outcome = this.outcomeOf(error);
    if (outcome.kind === 'delivered') return outcome;
    if (outcome.reason === 'authError') this.reset();
    const secrets = this.config.sigv4 === null ? [] : [this.config.sigv4.secretKey.reveal()];
    return { ...outcome, message: redact(outcome.message, secrets) };
  }

  private outcomeOf(error: unknown): DeliveryOutcome {
    const nowMs = this.context.clock.nowMs();
    if (error instanceof SnsTransportError) return toDeliveryOutcome(error.failure, nowMs);
    const { name = '', $metadata, $response } = (error instanceof Error ? error : {}) as SdkError;
    const status = $metadata?.httpStatusCode ?? $response?.statusCode;
    // Don't include the SDK's error text. It can quote the response body, and the HTTP client doesn't redact secrets in
    // 2xx responses.
    if (status !== undefined && isSuccess(status))
      return retryable(`the response with status ${status} is not from SNS`);
    if (status !== undefined) {
      // As in Alertmanager, the status code decides whether to retry.
      const headers = $response?.headers ?? {};
      const body = (error as Error).message;
      const response = { kind: 'response', status, headers, body, truncated: false } as const;
      if (!THROTTLED.test(name)) return toDeliveryOutcome(response, nowMs);
      const outcome = toDeliveryOutcome(response, nowMs, new Set([status]));
      return outcome.kind === 'delivered' ? outcome : { ...outcome, reason: 'rateLimited' };
    }
    const message = describeError(error);
    if (!/region is missing/i.test(message)) return retryable(message);
    return retryable('region not configured in sns.sigv4.region or in default credentials chain');
  }
}

/**
 * Returns the HTTP settings for requests to AWS. With `use_aws_http_client` or a CA bundle from `AWS_CA_BUNDLE`, only
 * the TLS and proxy settings of `http_config` apply. Source: Alertmanager, `sns`.
 */
function getHttpConfig({ httpConfig, useAwsHttpClient }: SnsConfig, caBundle: string): HttpConfig {
  if (!useAwsHttpClient && caBundle === '') return httpConfig;
  const { tls, proxy } = httpConfig;
  const hasCa = tls.ca !== '' || tls.caFile !== '';
  return { ...DEFAULT_HTTP_CONFIG, tls: hasCa ? tls : { ...tls, caFile: caBundle }, proxy };
}

/** Members of errors of the SDK. */
interface SdkError {
  /** `AuthorizationError`, `Throttling`, … */
  readonly name?: string;
  readonly $metadata?: { readonly httpStatusCode?: number };
  readonly $response?: { readonly statusCode?: number; readonly headers?: TextMap };
}

/** Returns the configured credentials or those of the configured role. Null leaves it to the SDK's default chain. */
async function loadCredentials(
  { accessKey, secretKey, roleArn, externalId }: NonNullable<SnsConfig['sigv4']>,
  clientConfig: { readonly requestHandler: SnsHttp; readonly maxAttempts: number },
) {
  const keys = accessKey === '' ? null : { accessKeyId: accessKey, secretAccessKey: secretKey.reveal() };
  if (roleArn === '') return keys;
  const { fromTemporaryCredentials } = await import('@aws-sdk/credential-providers');
  return fromTemporaryCredentials({
    params: { RoleArn: roleArn, RoleSessionName: 'tocsin', ...(externalId !== '' && { ExternalId: externalId }) },
    clientConfig,
    ...(keys && { masterCredentials: keys }),
  });
}
