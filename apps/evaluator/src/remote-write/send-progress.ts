import { EventEmitter } from 'node:events';
import { setNewest } from '@tocsin/common/collections';
import type { SentRecords } from './sample-queue';

/** Bounds the maps of rejections and positions, because the entries of removed rules are never read again. */
const MAX_REMEMBERED = 10_000;

/** Tracks which queued samples were sent, that is accepted or rejected by their target. */
export class SendProgress {
  /** The latest rejection of samples by rule. */
  private readonly rejections = new Map<string, string>();
  /** The position up to which each list is sent. */
  private readonly through = new Map<string, number>();
  /** Emits the position of a list, under its name, whenever records of it were sent. */
  private readonly sent = new EventEmitter().setMaxListeners(0);

  add({ remote, groupId, through, rejections }: SentRecords): void {
    const list = `${remote} ${groupId}`;
    setNewest(this.through, MAX_REMEMBERED, list, through);
    for (const { ruleId, reason } of rejections) {
      setNewest(this.rejections, MAX_REMEMBERED, `${groupId} ${ruleId}`, reason);
    }
    this.sent.emit(list, through);
  }

  /** Whether the list is sent up to this position. */
  isSent(remote: string, groupId: string, position: number): boolean {
    return (this.through.get(`${remote} ${groupId}`) ?? 0) >= position;
  }

  /** Calls `callback` whenever the list is sent up to this position. Returns a function that cancels the wait. */
  onSent(remote: string, groupId: string, position: number, callback: () => void): () => void {
    const list = `${remote} ${groupId}`;
    const listener = (through: number): void => {
      if (through >= position) callback();
    };
    this.sent.on(list, listener);
    return () => void this.sent.off(list, listener);
  }

  /** Returns the rejection once, then null. */
  takeRejection(groupId: string, ruleId: string): string | null {
    if (this.rejections.size === 0) return null;
    const rule = `${groupId} ${ruleId}`;
    const reason = this.rejections.get(rule) ?? null;
    this.rejections.delete(rule);
    return reason;
  }
}
