import { Injectable } from '@nestjs/common';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { Clock, type Timer } from '@tocsin/common/time/clock';
import { type Actor, AuditLog } from '@tocsin/http/server/access/audit-log';
import type { Alert } from '@tocsin/labels/alert';
import { retryConflicts } from '../../storage/shared-rows/change-rows.service';
import {
  advanceSender,
  isReplacedBy,
  listReplaceable,
  nameSender,
  type PostingClient,
  type SenderRecord,
} from './sender';
import { SenderStore } from './sender-store';

/** Clients choose their names, so the number of senders needs a limit. */
const MAX_SENDERS = 100;

/** Arrivals are collected for this long, so that posting alerts doesn't cause a write each time. */
const SAVE_DELAY_MS = 2_000;

/** Remembers when each sender last posted alerts, and how often it usually does. */
@Injectable()
export class SendersService {
  /** The records that have changed since they were last saved. */
  private readonly unsavedByName = new Map<string, SenderRecord>();
  /** Not null from the first unsaved change until it has been saved. */
  private timer: Timer | null = null;
  private isStopped = false;

  constructor(
    private readonly store: SenderStore,
    private readonly audit: AuditLog,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  /** Notes the valid alerts of one request. */
  recordArrival(alerts: readonly Alert[], client: PostingClient, nowMs: number): void {
    if (alerts.length === 0) return;
    const name = nameSender(alerts, client);
    const known = this.unsavedByName.get(name) ?? this.store.get(name);
    if (known === undefined && this.unsavedByName.size >= MAX_SENDERS) return;
    this.unsavedByName.set(name, advanceSender(known, name, alerts, nowMs));
    this.saveLater();
  }

  /** Returns the senders of all notifiers, in no particular order, except those that continue under a new name. */
  list(): SenderRecord[] {
    const stored = Array.from(this.store.values(), (sender) => [sender.name, sender] as const);
    const byName = new Map<string, SenderRecord>([...stored, ...this.unsavedByName]);
    const all = [...byName.values()];
    const nowMs = this.clock.nowMs();
    return all.filter((sender) => !all.some((other) => isReplacedBy(sender, other, nowMs))).slice(0, MAX_SENDERS);
  }

  /**
   * Removes a sender until it sends again. Returns false if there is no such sender. Throws if storage is unavailable.
   */
  async forget(name: string, actor: Actor): Promise<boolean> {
    const isKnown = this.unsavedByName.delete(name) || this.store.get(name) !== undefined;
    if (!isKnown) return false;
    await this.store.write([{ kind: 'delete', id: name }]);
    await this.audit.record(actor, { action: 'sender.forget', id: name, summary: `forgot the sender ${name}` });
    return true;
  }

  @OnStop('workers', 'senders')
  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private saveLater(): void {
    if (this.isStopped) return;
    this.timer ??= this.clock.setTimer(SAVE_DELAY_MS, () => void this.saveAll());
  }

  private async saveAll(): Promise<void> {
    for (const sender of [...this.unsavedByName.values()]) {
      if (this.isStopped) return;
      // The notifier reports unavailable storage elsewhere, and the sender's next request makes up for the loss.
      await this.save(sender).catch((error: unknown) => {
        this.log.debug('Cannot store when a sender last sent alerts', { err: error });
      });
      if (this.unsavedByName.get(sender.name) === sender) this.unsavedByName.delete(sender.name);
    }
    this.timer = null;
    if (this.unsavedByName.size > 0) this.saveLater();
  }

  private async save(sender: SenderRecord): Promise<void> {
    await this.removeReplaced(sender);
    if (this.store.get(sender.name) === undefined && this.store.size >= MAX_SENDERS) await this.makeRoom();
    await retryConflicts(`sender ${sender.name}`, async () => {
      const stored = this.store.get(sender.name);
      if (stored !== undefined && stored.lastAlertMs >= sender.lastAlertMs) return 'outdated';
      return this.store.write(
        [{ kind: 'store', expectedVersion: stored?.version ?? 0, row: { ...stored, ...sender } }],
        MAX_SENDERS,
      );
    });
  }

  private async removeReplaced(successor: SenderRecord): Promise<void> {
    const nowMs = this.clock.nowMs();
    const replaced = [...this.store.values()].filter((sender) => isReplacedBy(sender, successor, nowMs));
    for (const { name } of replaced) await this.store.write([{ kind: 'delete', id: name }]);
  }

  /** Removes an irregular sender if there is one. A flood of new names must not push out a sender that can be late. */
  private async makeRoom(): Promise<void> {
    const [oldest] = listReplaceable(this.store.values(), this.clock.nowMs());
    if (oldest !== undefined) await this.store.write([{ kind: 'delete', id: oldest.name }]);
  }
}
