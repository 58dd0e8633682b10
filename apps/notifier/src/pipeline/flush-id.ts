import type { Arm } from '@tocsin/state/due-queue/due-queue';

/**
 * An early flush notifies as soon as something has ended, without waiting for the next regular flush: the suppression
 * of an alert or, with `resolved_wait`, the last alert of a group. It also notifies people on call, and of acknowledgements.
 *
 * It has an entry of its own in the due queue `groups`, so that the regular flushes of the group keep their times.
 */
export interface EarlyFlush {
  readonly groupId: string;
  /** When something ended, or when somebody is called. Epoch ms. It can be in the future. */
  readonly reasonAtMs: number;
}

export interface PlannedFlush extends EarlyFlush {
  /** Later than `reasonAtMs`, if there is a wait. */
  readonly dueMs: number;
}

export function earlyFlushArm(partition: string, { groupId, reasonAtMs, dueMs }: PlannedFlush): Arm {
  return { partition, id: `${groupId}@${reasonAtMs}`, dueMs, mode: 'keep' };
}

/** An early flush for people on call. */
export function onCallFlush(groupId: string, atMs: number): PlannedFlush {
  return { groupId, reasonAtMs: atMs, dueMs: atMs };
}

/** What an id in the due queue `groups` stands for: the regular flushes of a group, or an early one. */
export type FlushId =
  { readonly kind: 'regular'; readonly groupId: string } | ({ readonly kind: 'early' } & EarlyFlush);

export function readFlushId(id: string): FlushId {
  const at = id.indexOf('@');
  if (at < 0) return { kind: 'regular', groupId: id };
  return { kind: 'early', groupId: id.slice(0, at), reasonAtMs: Number(id.slice(at + 1)) };
}
