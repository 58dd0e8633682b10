import { randomUUID } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { countIf } from '@tocsin/common/collections';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock, sleep, type Timer } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { pause, runInSlices } from '@tocsin/common/time/slices';
import { formatEventsSince, formatHelloEvent } from './event-text';
import { LiveSnapshot } from './live-snapshot';
import { LiveSourcesService } from './live-sources.service';

/** Minimum time between updates. It is longer if updates take more than a tenth of the time. */
const MIN_UPDATE_INTERVAL_MS = 250;
/** Updates run at least this often, because a silence that starts or an alert that times out causes no event. */
const MAX_UPDATE_INTERVAL_MS = 5_000;
/** Delay between an event and the update, so that one update covers several events. */
const UPDATE_DELAY_MS = 25;
/** After the last client has left, the snapshot is kept for this long, in case one reconnects. */
const KEEP_SNAPSHOT_MS = 180_000;
const HEARTBEAT_MS = 15_000;
/** The maximum number of streams for all logins together, and separately for all clients without a login. */
export const MAX_CLIENTS = 250;
const MAX_CLIENTS_PER_LOGIN = 25;

/** The events for one client. */
interface LiveStream {
  readonly texts: AsyncIterable<string>;
  /** Call this when the client has disconnected. */
  close(): void;
}

/** The events that take clients from one version of the snapshot to the next. */
interface LatestChanges {
  readonly from: number;
  readonly to: number;
  readonly texts: readonly string[];
}

/**
 * Streams alerts, groups, and silences to the web UI, followed by their changes. One update serves all clients, and
 * no updates run without clients.
 *
 * Event IDs are `<name of this feed>-<version of the snapshot>`. A client that reconnects with its last event ID gets
 * only the changes since then. It gets the full state if those changes are no longer known, or if the ID came from
 * another notifier.
 */
@Injectable()
export class LiveFeedService {
  private snapshot = new LiveSnapshot(0);
  private readonly clients = new Set<LiveClient>();
  /** The latest changes, formatted once for all clients that had the previous version. Null if no client had it. */
  private latest: LatestChanges | null = null;
  private timer: Timer | null = null;
  private updating: Promise<void> | null = null;
  private dueMs = Infinity;
  /** When the last update ended, epoch ms, and the minimum time until the next one. */
  private updatedAtMs = -Infinity;
  private intervalMs = MIN_UPDATE_INTERVAL_MS;
  /** When the last client left, epoch ms. */
  private emptySinceMs = 0;
  /** Resolves when the next chunk of data may be sent to any client. See `waitForPart`. */
  private nextPart: Promise<void> = Promise.resolve();
  private isStopped = false;
  private isFollowing = false;
  /** Unique to this process, because it is part of the event IDs. */
  private readonly name = randomUUID();

  constructor(
    private readonly sources: LiveSourcesService,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  /** Schedules an update. Call it when alerts, groups, or silences may have changed. */
  changed(): void {
    if (this.clients.size === 0) return;
    const nowMs = this.clock.nowMs();
    const isPausing = !hasPassed(this.intervalMs, this.updatedAtMs, nowMs);
    this.updateAt(Math.max(nowMs + UPDATE_DELAY_MS, isPausing ? this.updatedAtMs + this.intervalMs : -Infinity));
  }

  /**
   * Opens a stream that resumes after the event `lastId`, if given. `owner` identifies the user or token, and is null
   * without a login. Returns null if there are too many clients.
   */
  async open(lastId: string | null, owner: string | null = null): Promise<LiveStream | null> {
    if (this.isStopped || !this.hasRoomFor(owner)) return null;
    if (!this.isFollowing) this.sources.follow(() => this.changed());
    this.isFollowing = true;
    const client = new LiveClient(this.clock, owner);
    this.clients.add(client);
    await this.sources.refresh();
    await this.update();
    return {
      texts: this.eventsFor(client, lastId),
      close: () => this.remove(client),
    };
  }

  /** Ends all streams. The clients reconnect to another instance. */
  @OnStop('intake', 'live feed')
  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
    for (const client of this.clients) client.end();
    await this.updating;
  }

  private hasRoomFor(owner: string | null): boolean {
    const own = countIf(this.clients, (client) => client.owner === owner);
    if (owner === null) return own < MAX_CLIENTS;
    return own < MAX_CLIENTS_PER_LOGIN && countIf(this.clients, (client) => client.owner !== null) < MAX_CLIENTS;
  }

  private async *eventsFor(client: LiveClient, lastId: string | null): AsyncGenerator<string> {
    try {
      client.version = this.readVersion(lastId);
      yield formatHelloEvent(this.snapshot, client.version !== null, this.clock.nowMs());
      do {
        const { version } = this.snapshot;
        yield* this.changesTo(version, client.version);
        client.version = version;
        while (!client.hasEnded && version === this.snapshot.version) {
          await client.waitForChanges(HEARTBEAT_MS);
          if (version === this.snapshot.version) yield ': heartbeat\n\n';
        }
        // End the stream if the client is so far behind that the changes it needs are no longer known. It gets the full
        // state when it reconnects.
      } while (!client.hasEnded && this.snapshot.knows(client.version));
    } finally {
      this.remove(client);
    }
  }

  /** Yields the events that lead from version `from` to `version`, or the whole snapshot if `from` is null. */
  private async *changesTo(version: number, from: number | null): AsyncGenerator<string> {
    if (this.latest?.from === from && this.latest.to === version) return yield* this.latest.texts;
    const events = formatEventsSince(this.snapshot, from, this.toEventId(version), this.clock.nowMs());
    for (;;) {
      await this.waitForPart();
      const event = events.next();
      if (event.done === true) return;
      yield event.value;
    }
  }

  /**
   * Waits so that only one chunk of data is formatted per event-loop turn, across all clients. When a notifier stops,
   * all its clients reconnect to another notifier at the same time, and serving them must not delay notifications.
   */
  private waitForPart(): Promise<void> {
    this.nextPart = this.nextPart.then(pause);
    return this.nextPart;
  }

  private remove(client: LiveClient): void {
    client.end();
    if (this.clients.delete(client)) this.emptySinceMs = this.clock.nowMs();
  }

  private toEventId(version: number): string {
    return `${this.name}-${version}`;
  }

  /** Returns the snapshot version in an event ID, or null if the client can't resume from it. */
  private readVersion(lastId: string | null): number | null {
    const version = Number(/(?<!\d)\d+$/.exec(lastId ?? '')?.[0]);
    return lastId === this.toEventId(version) && this.snapshot.knows(version) ? version : null;
  }

  private updateAt(atMs: number): void {
    if (atMs >= this.dueMs || this.isStopped) return;
    this.timer?.cancel();
    this.dueMs = atMs;
    this.timer = this.clock.setTimer(atMs - this.clock.nowMs(), () => {
      this.dueMs = Infinity;
      void this.update();
    });
  }

  /** Joins the update that is running, if any. */
  private update(): Promise<void> {
    this.updating ??= this.updateSnapshot()
      .catch((error: unknown) => this.log.error('Live updates of the web UI failed', { err: error }))
      .finally(() => {
        this.updating = null;
        this.scheduleNext();
      });
    return this.updating;
  }

  private async updateSnapshot(): Promise<void> {
    const startMs = this.clock.nowMs();
    const { version } = this.snapshot;
    await runInSlices(this.snapshot.update(this.sources.read(startMs), startMs));
    if (this.snapshot.version !== version) {
      this.latest = await this.changesFrom(version);
      for (const client of this.clients) client.notify();
    }
    this.updatedAtMs = this.clock.nowMs();
    this.intervalMs = Math.max(MIN_UPDATE_INTERVAL_MS, 10 * (this.updatedAtMs - startMs));
  }

  private async changesFrom(from: number): Promise<LatestChanges | null> {
    if (!Array.from(this.clients).some(({ version }) => version === from)) return null;
    const to = this.snapshot.version;
    const texts: string[] = [];
    for (const text of formatEventsSince(this.snapshot, from, this.toEventId(to), this.clock.nowMs())) {
      texts.push(text);
      await pause();
    }
    return { from, to, texts };
  }

  private scheduleNext(): void {
    const nowMs = this.clock.nowMs();
    if (this.clients.size > 0 || !hasPassed(KEEP_SNAPSHOT_MS, this.emptySinceMs, nowMs)) {
      return this.updateAt(nowMs + MAX_UPDATE_INTERVAL_MS);
    }
    // Changes are no longer tracked, so skip a version to keep clients from resuming with an old ID.
    this.snapshot = new LiveSnapshot(this.snapshot.version + 1);
    this.latest = null;
  }
}

/** One browser tab that follows the feed. */
class LiveClient {
  /** The snapshot version that the client has, or null if it has none yet. */
  version: number | null = null;
  hasEnded = false;
  private wake = new AbortController();

  constructor(
    private readonly clock: Clock,
    readonly owner: string | null,
  ) {}

  /** Resolves at the next `notify`, after the timeout, and when the client ends. */
  async waitForChanges(timeoutMs: number): Promise<void> {
    this.wake = new AbortController();
    await sleep(this.clock, timeoutMs, this.wake.signal);
  }

  notify(): void {
    this.wake.abort();
  }

  end(): void {
    this.hasEnded = true;
    this.notify();
  }
}
