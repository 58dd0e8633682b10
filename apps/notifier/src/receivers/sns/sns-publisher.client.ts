import type { PublishCommandInput, SNSClient } from '@aws-sdk/client-sns';
import type { HttpClient } from '@tocsin/http/client/http-client.client';
import type { HttpFailure } from '@tocsin/http/client/http-result';
import type { SnsConfig } from './sns.schema';

/** Publishes with the SDK, which is loaded at the first use. */
export class SnsPublisher {
  private client: { readonly apiUrl: string; readonly sns: SNSClient } | null = null;

  constructor(
    private readonly config: SnsConfig,
    private readonly http: SnsHttp,
  ) {}

  /** Rejects with the error of the SDK. */
  async publish(apiUrl: string, input: PublishCommandInput, abortSignal: AbortSignal): Promise<void> {
    const { PublishCommand } = await import('@aws-sdk/client-sns');
    const sns = await this.clientFor(apiUrl);
    await sns.send(new PublishCommand(input), { abortSignal });
  }

  /** The next message uses new credentials. */
  reset(): void {
    this.client?.sns.destroy();
    this.client = null;
  }

  private async clientFor(apiUrl: string): Promise<SNSClient> {
    if (this.client?.apiUrl === apiUrl) return this.client.sns;
    this.reset();
    const { SNSClient } = await import('@aws-sdk/client-sns');
    const { sigv4 } = this.config;
    const common = {
      requestHandler: this.http,
      // The notifier retries and counts retries.
      maxAttempts: 1,
      ...(sigv4 && sigv4.region !== '' && { region: sigv4.region }),
      ...(sigv4 && sigv4.profile !== '' && { profile: sigv4.profile }),
    };
    const credentials = sigv4 && (await credentialsOf(sigv4, common));
    const sns = new SNSClient({
      ...common,
      ...(credentials && { credentials }),
      ...(apiUrl !== '' && { endpoint: apiUrl }),
    });
    this.client = { apiUrl, sns };
    return sns;
  }
}

/** The configured credentials, or those of the configured role. Null: the SDK looks for credentials. */
async function credentialsOf(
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

/** For requests without a signal, such as those for credentials. */
const TIMEOUT_MS = 30_000;

/** There was no response. */
export class SnsTransportError extends Error {
  constructor(readonly failure: HttpFailure) {
    super(failure.message);
  }
}

interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number | undefined;
  readonly path: string;
  readonly query?: Readonly<Record<string, string | string[] | null>> | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

interface SdkResponse {
  readonly statusCode: number;
  readonly headers: Record<string, string>;
  readonly body: Uint8Array;
}

/** The request handler of the SDK. Requests are sent as configured by `http_config`. */
export class SnsHttp {
  readonly metadata = { handlerProtocol: 'http/1.1' };

  constructor(private readonly http: HttpClient) {}

  /** Rejects with an `SnsTransportError`. */
  async handle(
    request: SdkRequest,
    { abortSignal }: { abortSignal?: unknown } = {},
  ): Promise<{ response: SdkResponse }> {
    const { authorization = '', ['x-amz-security-token']: token = '', ...headers } = lowerCase(request.headers);
    const result = await this.http.request(request.method, urlOf(request), {
      headers: { ...headers, ...(authorization && { authorization }), ...(token && { 'x-amz-security-token': token }) },
      ...(isBody(request.body) && { body: request.body }),
      ...(abortSignal instanceof AbortSignal ? { signal: abortSignal } : { timeoutMs: TIMEOUT_MS }),
      secrets: [authorization, token],
    });
    if (result.kind === 'error') throw new SnsTransportError(result);
    const received = Object.entries(result.headers).map(([name, value = '']) => [name, String(value)] as const);
    return {
      response: {
        statusCode: result.status,
        headers: Object.fromEntries(received),
        body: Buffer.from(result.body),
      },
    };
  }

  /** Required by the SDK. `http_config` has all settings. */
  updateHttpClientConfig(): void {}

  httpHandlerConfigs(): object {
    return {};
  }
}

function lowerCase(headers: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
}

function isBody(body: unknown): body is string | Uint8Array {
  return typeof body === 'string' || body instanceof Uint8Array;
}

function urlOf({ protocol, hostname, port, path, query = {} }: SdkRequest): string {
  const parameters = Object.entries(query).flatMap(([name, value]) =>
    (Array.isArray(value) ? value : [value]).map((item) =>
      item === null ? encodeURIComponent(name) : `${encodeURIComponent(name)}=${encodeURIComponent(item)}`,
    ),
  );
  const host = hostname.includes(':') && !hostname.startsWith('[') ? `[${hostname}]` : hostname;
  return `${protocol}//${host}${port === undefined ? '' : `:${port}`}${path}${parameters.length > 0 ? '?' : ''}${parameters.join('&')}`;
}
