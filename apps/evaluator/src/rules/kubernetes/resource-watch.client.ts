import type { Readable } from 'node:stream';
import { parseJson } from '@tocsin/common/json';
import { describeError } from '@tocsin/common/log/log';
import { getBackoffMs } from '@tocsin/common/time/backoff';
import { type Clock, sleep } from '@tocsin/common/time/clock';
import type { TextMap } from '@tocsin/go/maps';
import type { HttpClient } from '@tocsin/http/client/http-client';
import { type ApiStatus, readResourceEvent, readResourceList, type Resource, toResourceKey } from './resource-event';

const PAGE_SIZE = 500;
const MAX_PAGE_BYTES = 512 * 1024 * 1024;
const LIST_TIMEOUT_MS = 60_000;

/** The server ends a watch after this time. */
const WATCH_SECONDS = 300;
/** How long after `WATCH_SECONDS` the client ends a watch itself, in case the connection broke silently. */
const WATCH_GRACE_MS = 30_000;

/** A watch that ends sooner than this without any event counts as a failure, so that the client backs off. */
const SHORTEST_WATCH_MS = 1_000;

const MAX_PAUSE_MS = 30_000;

export interface WatchOptions {
  readonly http: Pick<HttpClient, 'request' | 'stream'>;
  readonly clock: Clock;
  /** The URL of the API, without a trailing slash. */
  readonly baseUrl: string;
  /** The path of the collection, such as `/apis/monitoring.coreos.com/v1/prometheusrules`. */
  readonly path: string;
  /** A Kubernetes label selector. Empty selects all resources. */
  readonly labelSelector: string;
  /** Called after each list and each change. */
  readonly onChange: () => void;
  /** Called after each failure, and with null when the API is available again. */
  readonly onHealth: (failure: string | null) => void;
  /** The initial backoff, which doubles with each failure. Defaults to 1 second. */
  readonly pauseMs?: number | undefined;
}

/** How a watch ended. */
type WatchEnd = { readonly kind: 'ended' | 'expired' } | { readonly kind: 'failed'; readonly reason: string };

/**
 * Keeps a copy of a collection of the Kubernetes API: lists it once, then follows its changes. While the API is
 * unavailable, the copy stays as it is.
 */
export class ResourceWatch {
  /** By `NAMESPACE/NAME`. Null before the first list. */
  resources: Map<string, Resource> | null = null;
  private readonly stopping = new AbortController();
  private running: Promise<void> = Promise.resolve();
  private failures = 0;

  constructor(private readonly options: WatchOptions) {}

  start(): void {
    this.running = this.run();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  private async run(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      let version = await this.list();
      while (version !== null && !signal.aborted) version = await this.watch(version);
    }
  }

  /** Returns the version of the list; null if it failed. */
  private async list(): Promise<string | null> {
    const resources = new Map<string, Resource>();
    let next = '';
    for (;;) {
      const parameters = { limit: String(PAGE_SIZE), ...(next !== '' && { continue: next }) };
      const { http, baseUrl } = this.options;
      const limits = { timeoutMs: LIST_TIMEOUT_MS, maxBodyBytes: MAX_PAGE_BYTES, signal: this.stopping.signal };
      const response = await http.request('GET', this.urlWith(parameters), { ...limits, baseUrl });
      if (response.kind === 'error') return this.failed(response.message);
      // The `continue` token has expired, so the list must start over.
      if (response.status === 410 && next !== '') return null;
      const list = response.status === 200 ? readResourceList(response.body) : null;
      if (list === null) return this.failed(statusReason(response.status, response.body));
      for (const resource of list.items) resources.set(toResourceKey(resource), resource);
      ({ next } = list);
      if (next !== '') continue;
      this.resources = resources;
      this.succeeded();
      this.options.onChange();
      return list.version;
    }
  }

  /** Follows changes until the watch ends. Returns the version to continue with; null if a list is needed. */
  private async watch(since: string): Promise<string | null> {
    const { http, clock, baseUrl } = this.options;
    const { signal } = this.stopping;
    const parameters = { watch: '1', allowWatchBookmarks: 'true', resourceVersion: since };
    const url = this.urlWith({ ...parameters, timeoutSeconds: String(WATCH_SECONDS) });
    const response = await http.stream('GET', url, { timeoutMs: LIST_TIMEOUT_MS, signal, baseUrl });
    // List again after a failure, because etcd may have been restored from a snapshot, which a watch wouldn't report.
    if (response.kind === 'error') return this.failed(response.message);
    if (response.kind === 'response') {
      if (response.status === 410) return null;
      return this.failed(statusReason(response.status, response.body));
    }
    this.succeeded();
    const { body } = response;
    const startedAtMs = clock.nowMs();
    const end = (): void => void body.destroy();
    const timer = clock.setTimer(WATCH_SECONDS * 1_000 + WATCH_GRACE_MS, end);
    signal.addEventListener('abort', end);
    let version = since;
    try {
      const ended = await this.follow(body, (reached) => (version = reached));
      if (ended.kind === 'expired') return null;
      if (ended.kind === 'failed') await this.failed(ended.reason);
      else if (version === since && clock.nowMs() - startedAtMs < SHORTEST_WATCH_MS) {
        await this.failed('the server ends each watch immediately');
      }
      return version;
    } finally {
      timer.cancel();
      signal.removeEventListener('abort', end);
    }
  }

  private async follow(body: Readable, onVersion: (version: string) => void): Promise<WatchEnd> {
    try {
      for await (const line of readLines(body)) {
        const event = readResourceEvent(line);
        if (event.kind === 'expired') return event;
        if (event.kind === 'error') return { kind: 'failed', reason: event.reason };
        if (event.kind !== 'bookmark') this.apply(event.kind, event.resource);
        onVersion(event.version);
      }
      return { kind: 'ended' };
    } catch (error) {
      return this.stopping.signal.aborted ? { kind: 'ended' } : { kind: 'failed', reason: describeError(error) };
    }
  }

  private apply(kind: 'changed' | 'deleted', resource: Resource): void {
    if (kind === 'deleted') this.resources?.delete(toResourceKey(resource));
    else this.resources?.set(toResourceKey(resource), resource);
    this.options.onChange();
  }

  private succeeded(): void {
    this.failures = 0;
    this.options.onHealth(null);
  }

  /** Reports a failure and waits before the next try. */
  private async failed(reason: string): Promise<null> {
    const { clock, pauseMs = 1_000, onHealth } = this.options;
    if (this.stopping.signal.aborted) return null;
    onHealth(reason);
    this.failures++;
    await sleep(clock, getBackoffMs(this.failures, { firstMs: pauseMs, maxMs: MAX_PAUSE_MS }), this.stopping.signal);
    return null;
  }

  private urlWith(parameters: TextMap): string {
    const { baseUrl, path, labelSelector } = this.options;
    const all = { ...parameters, ...(labelSelector !== '' && { labelSelector }) };
    return `${baseUrl}${path}?${new URLSearchParams(all).toString()}`;
  }
}

/** Describes a failed response, including the API's message if it has one. */
function statusReason(status: number, body: string): string {
  const { message } = (parseJson(body) ?? {}) as ApiStatus;
  // A 404 for an unknown resource type has no JSON body.
  if (status === 404) return 'the cluster has no such resources: install their definition, or prometheus-operator';
  return message === undefined ? `unexpected response with status ${status}` : `status ${status}: ${message}`;
}

async function* readLines(body: Readable): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of body.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    yield* lines.filter((line) => line !== '');
  }
}
