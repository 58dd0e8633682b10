import { type Log, createFailureLog } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { type DiskStore } from '@tocsin/state/disk/disk-store.client';
import { DiskText, type StoredText } from '@tocsin/state/values/stored-text.store';

/** How long a key is used before it is read again, ms. If Redis lost it, a notifier that still knows it stores it again. */
const READ_INTERVAL_MS = 60_000;

/** The key that signs the links in notifications. All notifiers have the same, so each accepts the links of the others. */
export class LinkKeyService {
  private key: string | null = null;
  private readAtMs = -Infinity;
  private readonly failure;

  constructor(
    private readonly store: Pick<StoredText, 'keepFirst'>,
    private readonly clock: Pick<Clock, 'nowMs'>,
    log: Log,
    private readonly newKey: () => string,
  ) {
    this.failure = createFailureLog(log);
  }

  /** Null: it could not be read since the start. */
  current(): string | null {
    if (hasPassed(READ_INTERVAL_MS, this.readAtMs, this.clock.nowMs())) void this.read();
    return this.key;
  }

  /** Continues with the key of another store, so that earlier links stay valid, unless this one already has a key. */
  async continueFrom(other: Pick<StoredText, 'keepFirst'>): Promise<void> {
    this.key = await other.keepFirst(this.newKey());
    await this.read();
  }

  /** Creates the key if there is none. Does not throw: without it, notifications have no links. */
  async read(): Promise<void> {
    this.readAtMs = this.clock.nowMs();
    try {
      this.key = await this.store.keepFirst(this.key ?? this.newKey());
      this.failure.recovered('The key for links in notifications was read');
    } catch (error) {
      this.failure.failed('Failed to read the key for links in notifications', error);
    }
  }
}

export function openDiskLinkKey(store: DiskStore): StoredText {
  return new DiskText(store, 'link-key', 'key');
}
