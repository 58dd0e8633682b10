import { type Log, createFailureLog, type FailureLog } from '@tocsin/common/log/log';
import { hideUrlSecrets } from '@tocsin/config/secret';
import { quote } from '@tocsin/go/text/quote';
import { HttpClient, type HttpClientOptions } from '@tocsin/http/client/http-client';
import { getHeader, statusText } from '@tocsin/http/client/http-result';
import type { HttpDiscovery, TargetGroup, TargetSource } from './target-group';
import { parseTargetGroups } from './target-list.schema';

const MAX_BODY_BYTES = 64 * 1024 * 1024;

/** Fetches target groups for `http_sd_configs`. If a request fails, the last groups are kept. */
export class HttpTargets implements TargetSource {
  hasFailed = false;
  private known: readonly TargetGroup[] = [];
  /** Created lazily, so that an unreadable TLS file fails only the current refresh and is retried at the next. */
  private client: HttpClient | null = null;
  private readonly failure: FailureLog;
  private readonly stopping = new AbortController();

  constructor(
    private readonly discovery: HttpDiscovery,
    private readonly options: HttpClientOptions,
    log: Log,
  ) {
    this.failure = createFailureLog(log.child({ url: hideUrlSecrets(discovery.url) }));
  }

  async find(): Promise<readonly TargetGroup[]> {
    try {
      this.known = await this.ask();
      this.hasFailed = false;
      this.failure.recovered('HTTP discovery of targets works again');
    } catch (error) {
      this.hasFailed = true;
      if (!this.stopping.signal.aborted) {
        this.failure.failed('HTTP discovery of targets failed, using the last result', error);
      }
    }
    return this.known;
  }

  watch(): () => void {
    return () => {
      this.stopping.abort();
      void this.client?.close();
    };
  }

  private async ask(): Promise<readonly TargetGroup[]> {
    const { url, http, refreshIntervalMs } = this.discovery;
    this.client ??= new HttpClient(http, this.options);
    const response = await this.client.request('GET', url, {
      headers: {
        accept: 'application/json',
        'x-prometheus-refresh-interval-seconds': String(refreshIntervalMs / 1_000),
      },
      timeoutMs: refreshIntervalMs,
      signal: this.stopping.signal,
      maxBodyBytes: MAX_BODY_BYTES,
    });
    if (response.kind === 'error') throw new Error(response.message);
    if (response.status !== 200) throw new Error(`server returned HTTP status ${statusText(response)}`);
    const type = getHeader(response, 'content-type') ?? '';
    if (!JSON_TYPE.test(type.trim())) throw new Error(`unsupported content type ${quote(type)}`);
    if (response.truncated) throw new Error('the response is larger than 64 MiB');
    return parseTargetGroups(response.body, { __meta_url: url });
  }
}

const JSON_TYPE = /^application\/json(?:;\s*charset=(?:"utf-8"|utf-8))?$/i;
