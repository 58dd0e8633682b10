import { Injectable } from '@nestjs/common';
import type { MemberFault } from '@tocsin/api/health';
import { Clock } from '@tocsin/common/time/clock';
import type { Claim } from '@tocsin/state/due-queue/due-queue';
import type { FailedOutcome } from '../../storage/notifications/delivery';
import type { Integration } from '../../storage/notifications/integration';
import type { PendingNotification } from '../../storage/notifications/notification-record';
import { ActiveDispatch } from '../active-dispatch';
import { YIELD_MS } from '../delivery/delivery-gate';
import { DeliveryGates } from '../delivery/delivery-gates.service';
import { findFailure, getFailoverTimeoutMs, isRejectedEverywhere, listUntried } from './failover';
import { type EndedRequest, FaultDetector } from './fault-detector';
import { type Peer, type PeerReport, Peers, type Takeover } from './peers';

/**
 * How often a notifier yields a notification before it concludes that no one will take it, which takes five seconds.
 * Counting leaves out the time in which no one could have taken it, such as a Redis restart.
 */
const MAX_YIELDS = 5_000 / YIELD_MS;

/** The number of notifications whose yields are counted. Beyond it, the count that has been idle longest is dropped. */
const MAX_COUNTED = 10_000;

/** What a notifier does with a due notification that it has taken from the queue. */
export type Turn =
  | { readonly kind: 'send' }
  /** This notifier has already failed, so it puts the notification back for another. */
  | { readonly kind: 'yield' }
  /** No other notifier has taken a rejected notification, so the rejection is final. */
  | { readonly kind: 'give up'; readonly outcome: FailedOutcome };

const SEND: Turn = { kind: 'send' };

/** Takes turns with the other notifiers at a notification that has failed, and finds out if this notifier is broken. */
@Injectable()
export class FailoverService {
  private readonly faults = new FaultDetector();
  /** By integration and group. The entry that was counted last is at the end. */
  private readonly yieldCounts = new Map<string, number>();

  constructor(
    private readonly active: ActiveDispatch,
    private readonly peers: Peers,
    private readonly gates: DeliveryGates,
    private readonly clock: Clock,
  ) {}

  /** Decides whether it is this notifier's turn to send a notification, and counts the yield if it isn't. */
  takeTurn({ partition, id }: Claim, pending: PendingNotification): Turn {
    const key = `${partition} ${id}`;
    const yields = this.yieldCounts.get(key) ?? 0;
    this.yieldCounts.delete(key);
    const ownFailure = findFailure(pending, this.peers.selfName);
    if (pending.failover === undefined || ownFailure === undefined) return SEND;

    const untried = listUntried(pending, this.peers.list());
    const isRejected = isRejectedEverywhere(pending.failover);
    // A notifier that is waiting for its own limit takes the notification afterward, however long that is. One that the
    // receiver has paused, or that is catching up with Redis, may be the broken one. It is worth waiting for only if a
    // retry here is pointless.
    const isAwaited = ({ limited, paused, isCatchingUp = false }: Peer): boolean =>
      limited.includes(partition) || (isRejected && (isCatchingUp || paused.includes(partition)));
    if (untried.some(isAwaited)) return { kind: 'yield' };
    if (untried.length > 0 && yields < MAX_YIELDS) {
      this.countYield(key, yields + 1);
      return { kind: 'yield' };
    }
    if (!isRejected) return SEND;
    return {
      kind: 'give up',
      outcome: { kind: 'rejected', reason: ownFailure.reason, message: pending.lastError ?? '' },
    };
  }

  /** Returns after how long a request is aborted for another notifier. An integration's own timeout replaces that. */
  getTimeoutMs({ key, limits }: Integration, pending: PendingNotification): number {
    const isBroken = this.faults.isFailing(key) && this.findFault() !== null;
    return limits.attemptTimeoutMs ?? getFailoverTimeoutMs(pending, this.peers.list(), isBroken);
  }

  /** Counts a request as evidence for or against a fault of this notifier, and of those that tried before it. */
  recordRequest(request: EndedRequest): void {
    this.faults.record(request);
  }

  /** Returns what this notifier tells the others with its next heartbeat. */
  getReport(): PeerReport {
    return {
      limited: this.gates.listWaiting('limited'),
      paused: this.gates.listWaiting('paused'),
      takeovers: this.faults.listTakeovers(this.clock.nowMs()),
    };
  }

  /** Returns what this notifier fails to do while the others cover for it. Null if there is no such thing. */
  findFault(): MemberFault | null {
    const { active, peers, faults, clock } = this;
    faults.forgetChanged((key) => active.integrations.byKey(key));
    const isFromSelf = ({ from }: Takeover): boolean => from === peers.selfName;
    const takenOver = peers.list().flatMap(({ takeovers }) => takeovers.filter(isFromSelf));
    return faults.findFault(takenOver, clock.nowMs());
  }

  private countYield(key: string, count: number): void {
    this.yieldCounts.set(key, count);
    const [idlest = key] = this.yieldCounts.keys();
    if (this.yieldCounts.size > MAX_COUNTED) this.yieldCounts.delete(idlest);
  }
}
