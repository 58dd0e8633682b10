import { randomBytes } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { Log, createFailureLog } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { hasPassed } from '@tocsin/common/time/set-back';
import { type Actor, AuditLog } from '@tocsin/http/server/access/audit-log';
import type { DiskStore } from '@tocsin/state/disk/disk-store';
import { DiskText, type StoredText } from '@tocsin/state/values/stored-text.store';
import { retryConflicts } from '../../storage/shared-rows/change-rows.service';
import { CURRENT_KEY_ID, ReplacedLinkKeyStore } from './replaced-link-key';

/** How often the key is read again, ms. If Redis has lost it, a notifier that still has the key stores it again. */
const READ_INTERVAL_MS = 60_000;

/** Stores the signing key that the first notifier created. */
export abstract class LinkKeyStore implements Pick<StoredText, 'keepFirst' | 'write'> {
  abstract keepFirst(key: string): Promise<string>;
  abstract write(key: string): Promise<void>;
}

/** Manages the key that signs the links in notifications. Notifiers share it, so each accepts the others' links. */
@Injectable()
export class LinkKeyService {
  private key: string | null = null;
  private readAtMs = -Infinity;
  private readonly failure;

  constructor(
    private readonly store: LinkKeyStore,
    private readonly replaced: ReplacedLinkKeyStore,
    private readonly audit: AuditLog,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {
    this.failure = createFailureLog(log);
  }

  /** Returns the signing key, or null if it hasn't been read successfully since the start. */
  current(): string | null {
    if (hasPassed(READ_INTERVAL_MS, this.readAtMs, this.clock.nowMs())) void this.read();
    return this.replaced.get(CURRENT_KEY_ID)?.key ?? this.key;
  }

  /** Replaces the key on all notifiers, which revokes all earlier links. Returns the time of the change, epoch ms. */
  async replace(actor: Actor): Promise<number> {
    const key = createKey();
    const nowMs = this.clock.nowMs();
    await retryConflicts('the key for links', () => {
      const known = this.replaced.get(CURRENT_KEY_ID);
      const changedAtMs = Math.max(nowMs, (known?.changedAtMs ?? 0) + 1);
      return this.replaced.write([
        { kind: 'store', expectedVersion: known?.version ?? 0, row: { ...known, key, changedAtMs } },
      ]);
    });
    this.key = key;
    this.log.info('Replaced the signing key; the links in earlier notifications no longer work');
    // Overwrite the first key too. Otherwise, the revoked links would work again if the row above were lost.
    await this.store.write(key);
    const summary = 'revoked the links of all earlier notifications and calendars';
    await this.audit.record(actor, { action: 'links.revoke', summary });
    return nowMs;
  }

  /** Reads the key, creating it if there is none. Never throws; without a key, notifications have no links. */
  async read(): Promise<void> {
    this.readAtMs = this.clock.nowMs();
    try {
      this.key = await this.store.keepFirst(this.replaced.get(CURRENT_KEY_ID)?.key ?? this.key ?? createKey());
      this.failure.recovered('The key for links in notifications was read');
    } catch (error) {
      this.failure.failed('Failed to read the key for links in notifications', error);
    }
  }
}

/** Opens the place where a standalone notifier stores its signing key. */
export function openDiskLinkKey(store: DiskStore): StoredText {
  return new DiskText(store, 'link-key', 'key');
}

function createKey(): string {
  return randomBytes(32).toString('base64url');
}
