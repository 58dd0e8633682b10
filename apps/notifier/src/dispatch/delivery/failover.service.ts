import { Injectable } from '@nestjs/common';
import type { MemberFault } from '@tocsin/api/health';
import { setNewest } from '@tocsin/common/collections';
import { Clock } from '@tocsin/common/time/clock';
import type { Claim } from '@tocsin/state/due-queue/due-queue';
import type { Integration } from '../../receivers/integration';
import type { PendingNotification } from '../../storage/notifications/notification-record';
import { ActiveDispatch } from '../active-dispatch';
import { decideTurn, getFailoverTimeoutMs, type Turn } from '../failover/failover';
import { type EndedRequest, FaultDetector } from '../failover/fault-detector';
import { type PeerReport, Peers, type Takeover } from '../failover/peers';
import { DeliveryGates } from './limits/delivery-gates.service';

/** The number of notifications whose yields are counted. Beyond it, the count that has been idle longest is dropped. */
const MAX_COUNTED = 10_000;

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
    const turn = decideTurn(pending, partition, this.peers.selfName, this.peers.list(), yields);
    if (turn.kind === 'yield') setNewest(this.yieldCounts, MAX_COUNTED, key, turn.yields);
    else this.yieldCounts.delete(key);
    return turn;
  }

  /** Returns after how long a request is aborted for another notifier. An integration's own timeout replaces that. */
  getTimeoutMs({ key, limits }: Integration, pending: PendingNotification): number {
    return limits.attemptTimeoutMs ?? getFailoverTimeoutMs(pending, this.peers.list(), this.isBrokenFor(key));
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
    this.faults.forgetChanged((key) => this.active.integrations.byKey(key));
    return this.faults.findFault(this.listTakenOver(), this.clock.nowMs());
  }

  /** Returns whether this notifier's failures at one integration are enough to call it broken. */
  private isBrokenFor(integrationKey: string): boolean {
    const takenOver = this.listTakenOver().filter(({ integration }) => integration === integrationKey);
    return takenOver.length > 0 && this.faults.findFault(takenOver, this.clock.nowMs()) !== null;
  }

  /** Returns what the other notifiers have taken over from this one. */
  private listTakenOver(): Takeover[] {
    const { peers } = this;
    return peers.list().flatMap(({ takeovers }) => takeovers.filter(({ from }) => from === peers.selfName));
  }
}
