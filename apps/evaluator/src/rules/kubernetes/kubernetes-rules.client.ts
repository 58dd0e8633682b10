import { type Log, createFailureLog } from '@tocsin/common/log/log';
import { sleep, type Timer } from '@tocsin/common/time/clock';
import { HttpClient, type HttpClientOptions } from '@tocsin/http/client/http-client';
import type { KubernetesOptions } from './kubernetes-options';
import { type Resource, toResourceKey } from './resource-event';
import { ResourceWatch } from './resource-watch.client';
import type { RuleResource } from './rule-resources.loader';

/** Changes within this window are debounced into one reload. */
const COLLECT_MS = 1_000;

/** The delays of `KubernetesRulesClient`, in ms. Tests shorten them. */
interface WatchDelays {
  /** The initial backoff after a failed request. See `WatchOptions`. */
  readonly pauseMs?: number;
  /** The debounce window for changes. Defaults to `COLLECT_MS`. */
  readonly collectMs?: number;
}

/** Watches the selected `PrometheusRule` resources, and keeps a copy of them. */
export class KubernetesRulesClient {
  private readonly client: HttpClient;
  private readonly rules: readonly ResourceWatch[];
  /** Null if there is no namespace selector. */
  private readonly namespaces: ResourceWatch | null;
  private readonly failures = new Map<string, string>();
  private onChange: () => void = () => undefined;
  /** Whether something changed since the last call of `current`. */
  private hasChanged = false;
  private timer: Timer | null = null;
  private isStopped = false;

  constructor(
    private readonly options: KubernetesOptions,
    private readonly http: HttpClientOptions,
    private readonly log: Log,
    private readonly delays: WatchDelays = {},
  ) {
    this.client = new HttpClient(options.http, http);
    const group = '/apis/monitoring.coreos.com/v1';
    const paths =
      options.namespaces.length === 0
        ? [`${group}/prometheusrules`]
        : options.namespaces.map((name) => `${group}/namespaces/${encodeURIComponent(name)}/prometheusrules`);
    this.rules = paths.map((path) => this.createWatch(path, options.ruleSelector));
    const { namespaceSelector } = options;
    this.namespaces = namespaceSelector === '' ? null : this.createWatch('/api/v1/namespaces', namespaceSelector);
  }

  /** Whether the in-memory copy of the resources is up to date. False while the Kubernetes API is unavailable. */
  get isCurrent(): boolean {
    return this.failures.size === 0 && this.isListed;
  }

  /** Starts the watches, and waits up to `limitMs` for the initial list. Returns null on success, or else the error. */
  async start(limitMs: number, stopping?: AbortSignal): Promise<string | null> {
    const { clock } = this.http;
    const ready = new AbortController();
    this.onChange = () => {
      if (this.isListed) ready.abort();
    };
    for (const watch of this.watches) watch.start();
    await sleep(clock, limitMs, stopping ? AbortSignal.any([ready.signal, stopping]) : ready.signal);
    this.onChange = () => undefined;
    return this.isListed ? null : [...this.failures.values()].join(', ') || 'no response';
  }

  /** Calls `onChange`, debounced, whenever resources change. */
  follow(onChange: () => void): void {
    const { collectMs = COLLECT_MS } = this.delays;
    this.onChange = () => {
      if (this.isStopped) return;
      this.timer ??= this.http.clock.setTimer(collectMs, () => {
        this.timer = null;
        onChange();
      });
    };
    if (this.hasChanged) this.onChange();
  }

  /** The selected resources, in the order of their names. Null before the first list. */
  current(): RuleResource[] | null {
    this.hasChanged = false;
    if (!this.isListed) return null;
    const selected = this.namespaces?.resources;
    const isSelected = ({ metadata }: Resource): boolean => selected?.has(metadata.namespace ?? '') ?? true;
    const resources = this.rules.flatMap(({ resources }) => [...(resources?.values() ?? [])]);
    return resources
      .filter(isSelected)
      .map((resource) => ({
        name: `PrometheusRule ${toResourceKey(resource)}`,
        text: JSON.stringify(resource.spec ?? {}, null, 1),
      }))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
    await Promise.all(this.watches.map((watch) => watch.stop()));
    await this.client.close();
  }

  private get isListed(): boolean {
    return this.watches.every(({ resources }) => resources !== null);
  }

  private get watches(): readonly ResourceWatch[] {
    return this.namespaces === null ? this.rules : [...this.rules, this.namespaces];
  }

  private createWatch(path: string, labelSelector: string): ResourceWatch {
    const failure = createFailureLog(this.log);
    return new ResourceWatch({
      http: this.client,
      clock: this.http.clock,
      baseUrl: this.options.url,
      path,
      labelSelector,
      onChange: () => {
        this.hasChanged = true;
        this.onChange();
      },
      onHealth: (reason) => {
        if (reason === null) {
          this.failures.delete(path);
          failure.recovered('The Kubernetes API is available again', { path });
          return;
        }
        this.failures.set(path, reason);
        failure.failed('The Kubernetes API is unavailable, so its last rules stay in use', reason, { path });
      },
      pauseMs: this.delays.pauseMs,
    });
  }
}
