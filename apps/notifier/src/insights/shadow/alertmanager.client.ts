import { AppError } from '@tocsin/common/errors/app-error';
import { describeError } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { TextMap } from '@tocsin/go/maps';
import type { HttpClient } from '@tocsin/http/client/http-client';
import type { Silence } from '../../suppression/silences/silence';
import {
  type ListedAlert,
  type ListedGroup,
  parseAlerts,
  parseGroups,
  parseRequestCounts,
  parseStatus,
  type ReplicaStatus,
  type RequestCounts,
} from './alertmanager-responses';
import { parseSilenceList } from './peer-silences.schema';
import type { ReplicaRun } from './sighting';

/** One Alertmanager of the cluster that a shadow follows. */
export interface Replica {
  /** The URL, without credentials or a trailing slash. */
  readonly url: string;
  /** The headers for each request, such as the credentials from the URL. */
  readonly headers: TextMap;
}

/** The state of one replica. Its parts come from consecutive requests, so they may disagree for a moment. */
export interface Snapshot {
  readonly url: string;
  /** When the first of these requests was sent, in epoch ms by the shadow's clock. */
  readonly requestedAtMs: number;
  readonly status: ReplicaStatus;
  readonly silences: readonly Silence[];
  readonly alerts: readonly ListedAlert[];
  /** Null if this poll didn't ask for them. */
  readonly groups: readonly ListedGroup[] | null;
}

/** The counters of one replica. */
export interface ReplicaCounters extends ReplicaRun {
  readonly requests: RequestCounts;
}

/** The result of asking all replicas once. */
export interface Poll {
  /** The state of the first replica that responded. Null if none did. */
  readonly snapshot: Snapshot | null;
  readonly counters: readonly ReplicaCounters[];
  /** Why a replica or its metrics couldn't be read, by URL. Each reason is a sentence that names the URL. */
  readonly errorsByUrl: ReadonlyMap<string, string>;
  /** How long the snapshot took. It leaves out the wait for replicas that failed, which isn't load on them. */
  readonly durationMs: number;
}

/** The timeout for the status and the metrics. It is short because a replica that hangs delays every poll. */
const SHORT_TIMEOUT_MS = 10_000;
const LIST_TIMEOUT_MS = 60_000;
const MAX_BODY_BYTES = 500 * 1024 * 1024;

/** Reads the API of an Alertmanager cluster. Its `GET` requests are the only requests that a shadow sends. */
export class AlertmanagerClient {
  private readonly closing = new AbortController();

  constructor(
    readonly replicas: readonly Replica[],
    private readonly http: Pick<HttpClient, 'request' | 'close'>,
    private readonly clock: Pick<Clock, 'nowMs'>,
  ) {}

  /** Reads the counters of all replicas, and the state of the first one that responds. Never throws. */
  async poll(withGroups: boolean): Promise<Poll> {
    const errorsByUrl = new Map<string, string>();
    const attempt = <Result>({ url }: Replica, work: Promise<Result>): Promise<Result | null> =>
      work.catch((error: unknown) => {
        errorsByUrl.set(url, describeError(error));
        return null;
      });
    const probes = this.replicas.map(async (replica) => {
      const status = await attempt(replica, this.readStatus(replica));
      if (status === null) return [];
      const requests = await attempt(replica, this.get(replica, '/metrics', parseRequestCounts, SHORT_TIMEOUT_MS));
      return [{ replica, status, requests }];
    });
    const responding = (await Promise.all(probes)).flat();
    const counters = responding.flatMap(({ replica, status, requests }) =>
      requests === null ? [] : { url: replica.url, startedAtMs: status.startedAtMs, requests },
    );
    for (const { replica, status } of responding) {
      const snapshot = await attempt(replica, this.readSnapshot(replica, status, withGroups));
      if (snapshot === null) continue;
      return { snapshot, counters, errorsByUrl, durationMs: this.clock.nowMs() - snapshot.requestedAtMs };
    }
    return { snapshot: null, counters, errorsByUrl, durationMs: 0 };
  }

  /** Aborts the requests in flight and closes the connections. */
  close(): Promise<void> {
    this.closing.abort();
    return this.http.close();
  }

  private async readSnapshot(replica: Replica, before: ReplicaStatus, withGroups: boolean): Promise<Snapshot> {
    const requestedAtMs = this.clock.nowMs();
    const silences = await this.get(replica, '/api/v2/silences', parseSilenceList);
    const alerts = await this.get(replica, '/api/v2/alerts', parseAlerts);
    const groups = withGroups ? await this.get(replica, '/api/v2/alerts/groups', parseGroups) : null;
    // After a restart between these requests, the empty list of alerts would look as if all of them had resolved.
    const status = await this.readStatus(replica);
    if (status.startedAtMs !== before.startedAtMs) {
      throw toError(`${replica.url} has just restarted, or is a load balancer; give each replica its own URL`);
    }
    return { url: replica.url, requestedAtMs, status, silences, alerts, groups };
  }

  private readStatus(replica: Replica): Promise<ReplicaStatus> {
    return this.get(replica, '/api/v2/status', parseStatus, SHORT_TIMEOUT_MS);
  }

  /** Throws an error that names the replica. It never quotes the response, which may contain the configuration. */
  private async get<Value>(
    { url, headers }: Replica,
    path: string,
    parse: (body: string) => Value | null,
    timeoutMs = LIST_TIMEOUT_MS,
  ): Promise<Value> {
    const options = { headers, timeoutMs, maxBodyBytes: MAX_BODY_BYTES, signal: this.closing.signal };
    const response = await this.http.request('GET', url + path, options);
    if (response.kind === 'error') throw toError(`cannot reach Alertmanager at ${url}: ${response.message}`);
    const { status, body } = response;
    if (status === 401 || status === 403) {
      throw toError(`${url} denies access (${status}); put valid credentials in the URL or in --http.config.file`);
    }
    if (status >= 500 || status === 429) throw toError(`${url} is unavailable: GET ${path} returned status ${status}`);
    const value = status === 200 ? parse(body) : null;
    if (value !== null) return value;
    const result = status === 200 ? 'an unexpected response' : `status ${status}`;
    throw toError(`${url} is not an Alertmanager: GET ${path} returned ${result}`);
  }
}

function toError(message: string): AppError {
  return new AppError('shadow.unreadable', message);
}
