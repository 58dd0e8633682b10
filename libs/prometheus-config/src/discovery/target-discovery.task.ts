import { appendTo } from '@tocsin/common/collections';
import { callIsolated } from '@tocsin/common/errors/isolate';
import type { Log } from '@tocsin/common/log/log';
import { type Clock, sleep } from '@tocsin/common/time/clock';
import type { HttpClientOptions } from '@tocsin/http/client/http-client';
import type { DiscoveryMetrics, DiscoveryUse } from './discovery.metrics';
import { DnsTargets } from './dns-targets.client';
import { FileTargets } from './file-targets.loader';
import { HttpTargets } from './http-targets.client';
import type { Discovery, TargetGroup, TargetSource } from './target-group';

/** Changes of files within this time are handled together, in milliseconds. */
const BATCH_MS = 100;

/** Runs file, HTTP, and DNS service discovery, and calls `onChange` whenever the discovered targets change. */
export class TargetDiscovery {
  private followed: ReadonlyMap<string, FollowedTargets> = new Map();
  /** The configurations that use each discovery, under the same keys as `followed`. */
  private uses: ReadonlyMap<string, readonly DiscoveryUse[]> = new Map();

  constructor(
    private readonly onChange: () => void,
    private readonly http: HttpClientOptions,
    private readonly log: Log,
    private readonly metrics: DiscoveryMetrics,
    private readonly open: typeof openSource = openSource,
  ) {}

  /**
   * Replaces the service discovery configurations, which are keyed by their `config` label in metrics. A configuration
   * that hasn't changed keeps its targets.
   */
  follow(byConfig: ReadonlyMap<string, readonly Discovery[]>): void {
    const before = this.followed;
    const after = new Map<string, FollowedTargets>();
    const uses = new Map<string, DiscoveryUse[]>();
    for (const [config, discoveries] of byConfig) {
      for (const discovery of discoveries) {
        if (discovery.kind === 'static') continue;
        const key = JSON.stringify(discovery);
        appendTo(uses, key, { mechanism: discovery.kind, config });
        if (!after.has(key)) after.set(key, before.get(key) ?? this.start(discovery, key));
      }
    }
    this.followed = after;
    this.uses = uses;
    this.metrics.configured([...uses.values()].flat());
    for (const [key, followed] of before) if (!after.has(key)) followed.stop();
  }

  /** Whether every discovery has finished its first lookup, successfully or not. */
  get hasLookedUpAll(): boolean {
    return Array.from(this.followed.values()).every(({ hasLookedUp }) => hasLookedUp);
  }

  /** Returns the most recently discovered target groups. */
  getGroups(discovery: Discovery): readonly TargetGroup[] {
    if (discovery.kind === 'static') return discovery.groups;
    return this.followed.get(JSON.stringify(discovery))?.groups ?? [];
  }

  stop(): void {
    this.follow(new Map());
  }

  private start(discovery: Exclude<Discovery, { kind: 'static' }>, key: string): FollowedTargets {
    const onFailure = (): void => this.metrics.failed(this.uses.get(key) ?? []);
    const source = this.open(discovery, this.http, this.log);
    return new FollowedTargets(source, discovery.refreshIntervalMs, this.onChange, onFailure, this.http.clock);
  }
}

function openSource(
  discovery: Exclude<Discovery, { kind: 'static' }>,
  http: HttpClientOptions,
  log: Log,
): TargetSource {
  switch (discovery.kind) {
    case 'file':
      return new FileTargets(discovery, log);
    case 'http':
      return new HttpTargets(discovery, http, log);
    case 'dns':
      return new DnsTargets(discovery, log);
  }
}

/** Reads a source immediately, whenever it reports a change, and at each refresh interval. */
class FollowedTargets {
  groups: readonly TargetGroup[] = [];
  hasLookedUp = false;
  private readonly stopping = new AbortController();
  private wake = new AbortController();
  private readonly unwatch: () => void;

  constructor(
    private readonly source: TargetSource,
    private readonly intervalMs: number,
    private readonly onChange: () => void,
    private readonly onFailure: () => void,
    private readonly clock: Clock,
  ) {
    this.unwatch = source.watch(() => this.wake.abort());
    void this.run();
  }

  stop(): void {
    this.stopping.abort();
    this.wake.abort();
    this.unwatch();
  }

  private async run(): Promise<void> {
    while (!this.stopping.signal.aborted) {
      // Reset the signal before reading, so that a change during the read triggers another one.
      this.wake = new AbortController();
      const groups = await this.source.find();
      if (this.stopping.signal.aborted) return;
      const isChanged = JSON.stringify(groups) !== JSON.stringify(this.groups);
      this.groups = groups;
      this.hasLookedUp = true;
      if (this.source.hasFailed) callIsolated(this.onFailure);
      if (isChanged) callIsolated(this.onChange);
      await sleep(this.clock, this.intervalMs, this.wake.signal);
      if (this.wake.signal.aborted) await sleep(this.clock, BATCH_MS, this.stopping.signal);
    }
  }
}
