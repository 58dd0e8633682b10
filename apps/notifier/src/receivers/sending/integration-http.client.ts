import { failure } from '@tocsin/http/client/exchange.client';
import { HttpClient } from '@tocsin/http/client/http-client.client';
import type { HttpConfig } from '@tocsin/http/client/http-config';
import { readSecretFile } from '@tocsin/http/client/http-credentials.client';
import type { HttpResult } from '@tocsin/http/client/http-result';
import type { Signing } from '../settings/signing.schema';
import type { IntegrationContext } from './integration-context';
import { requestSignature, SIGNATURE_HEADER } from './request-signature';
import { type Attempt, type HttpAttempt, idempotencyKey, type ReceiverRequest } from './sender';

export interface HttpSettings {
  readonly httpConfig: HttpConfig;
  readonly signing: Signing | null;
}

/** Sends the HTTP requests of one integration. */
export class IntegrationHttpClient {
  private readonly http: HttpClient;
  private readonly signing: Signing | null;

  /** Throws if a TLS file cannot be read or used. */
  constructor(
    config: HttpSettings,
    private readonly context: IntegrationContext,
  ) {
    this.http = new HttpClient(config.httpConfig, context);
    this.signing = config.signing;
  }

  /** Adds the means to send requests to an attempt. */
  httpAttempt(attempt: Attempt): HttpAttempt {
    const { clock } = this.context;
    let writes = 0;
    const request = async (method: string, url: string, options: ReceiverRequest = {}): Promise<HttpResult> => {
      const { body, secrets = [], maxBodyBytes, hidesSuccess } = options;
      const headers: Record<string, string> = {};
      if (options.isReadOnly !== true) headers['idempotency-key'] = idempotencyKey(attempt, writes++);
      Object.assign(headers, options.headers);
      let signature: Signature | null = null;
      try {
        if (this.signing !== null) signature = await this.sign(this.signing, body ?? '');
      } catch (error) {
        return failure(error);
      }
      if (signature !== null) Object.assign(headers, signature.headers);
      return this.http.request(method, url, {
        headers,
        body,
        signal: attempt.signal,
        maxBodyBytes,
        secrets: signature === null ? secrets : [...secrets, ...signature.secrets],
        hidesSuccess,
      });
    };
    const { integrationKey, notification, facts, signal, render } = attempt;
    return { integrationKey, notification, facts, signal, render, nowMs: () => clock.nowMs(), request };
  }

  close(): Promise<void> {
    return this.http.close();
  }

  /** Throws if a secret cannot be read. */
  private async sign({ secrets, secretFiles }: Signing, body: string): Promise<Signature> {
    const read = await Promise.all(secretFiles.map((file) => readSecretFile(file, 'secret of signing')));
    const all = [...secrets.map((secret) => secret.reveal()), ...read];
    return { headers: { [SIGNATURE_HEADER]: requestSignature(all, body, this.context.clock.nowMs()) }, secrets: all };
  }
}

interface Signature {
  readonly headers: Readonly<Record<string, string>>;
  /** To be redacted in the response. */
  readonly secrets: readonly string[];
}
