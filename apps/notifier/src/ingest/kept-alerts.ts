import { isDeepStrictEqual } from 'node:util';
import { addOrDelete } from '@tocsin/common/collections';
import { isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import { readAlertName } from '@tocsin/labels/label-set';
import type { AlertView } from '../storage/alerts/alert-store';
import { NAME_FACTOR } from '../storage/alerts/memory-budget';
import { estimateAlertBytes } from '../storage/alerts/memory-usage';
import { withStoredTexts } from './admission';

/** Who sent a message, and when it arrived (epoch ms). An evaluator's message from the queue has no sender. */
export interface Arrival {
  readonly sender: string | undefined;
  readonly atMs: number;
}

/** Messages that can be stored in one call, because they arrived from one sender within the same second. */
export interface KeptBatch extends Arrival {
  readonly alerts: readonly Alert[];
}

interface KeptMessage {
  readonly alert: Alert;
  /** The arrival of the alert's first kept message, from which `group_wait` counts. */
  readonly arrival: Arrival;
  /** Null if the message shares its texts with the stored alert. */
  readonly charge: Charge | null;
}

/** The memory that a message takes, and what it counts toward. */
interface Charge {
  readonly allowance: Allowance;
  readonly bytes: number;
  readonly name: string;
  /** The alert name together with the alert's receivers. */
  readonly routedName: string;
}

/** The share of the free memory that each receiver may still use for an alert name that floods. */
const RECEIVER_SHARE = 1 / 16;

/**
 * The latest message for each alert that couldn't be stored (ADR 59).
 *
 * New firing alerts may use `maxBytes`, and all other messages as much again, so resends can't crowd them out. The
 * refresh or resolution of a known alert is never dropped. If its texts don't fit, it gets those that are already in
 * memory, so the number of stored alerts bounds these messages.
 */
export class KeptAlerts {
  private readonly messagesByFingerprint = new Map<string, KeptMessage>();
  private readonly forNewAlerts: Allowance;
  private readonly forOthers: Allowance;

  constructor(
    private readonly stored: Pick<AlertView, 'get'>,
    private readonly listReceivers: (alert: Alert) => readonly string[],
    maxBytes: number,
  ) {
    this.forNewAlerts = new Allowance(maxBytes);
    this.forOthers = new Allowance(maxBytes);
  }

  get size(): number {
    return this.messagesByFingerprint.size;
  }

  /** Keeps a message unless a later one is already kept. Returns false if there is no room for it. */
  add(alert: Alert, arrival: Arrival, nowMs: number): boolean {
    const { fingerprint } = alert;
    const previous = this.messagesByFingerprint.get(fingerprint);
    if (previous !== undefined && isLater(previous.alert, alert, nowMs)) return true;
    this.delete(fingerprint);
    const fitted = this.fit(alert, previous, nowMs);
    if (fitted === null) return false;
    fitted.charge?.allowance.add(fitted.charge);
    const isStillFiring = previous !== undefined && !isResolved(previous.alert, nowMs);
    this.messagesByFingerprint.set(fingerprint, { ...fitted, arrival: isStillFiring ? previous.arrival : arrival });
    return true;
  }

  /** Returns all messages, in the order of their arrival. */
  listBatches(): KeptBatch[] {
    const messages = [...this.messagesByFingerprint.values()].sort((a, b) => a.arrival.atMs - b.arrival.atMs);
    const batches = Map.groupBy(messages, ({ arrival }) => `${Math.floor(arrival.atMs / 1_000)} ${arrival.sender}`);
    return Array.from(batches.values(), (batch) => ({
      ...batch.at(-1)!.arrival,
      alerts: batch.map(({ alert }) => alert),
    }));
  }

  /** Returns whether a message from `listBatches` is still kept, and hasn't been replaced. */
  has(alert: Alert): boolean {
    return this.messagesByFingerprint.get(alert.fingerprint)?.alert === alert;
  }

  /** Removes the kept message that a stored one has made obsolete, if there is one. */
  removeIfSuperseded(stored: Alert, nowMs: number): void {
    const kept = this.messagesByFingerprint.get(stored.fingerprint);
    if (kept !== undefined && !isLater(kept.alert, stored, nowMs)) this.delete(stored.fingerprint);
  }

  /** Returns the form in which a message fits into memory, or null if there is none. */
  private fit(alert: Alert, previous: KeptMessage | undefined, nowMs: number): Omit<KeptMessage, 'arrival'> | null {
    const stored = this.stored.get(alert.fingerprint);
    if (stored !== undefined && canShareTexts(alert, stored)) return { alert: shareTexts(alert, stored), charge: null };
    const allowance = stored === undefined && !isResolved(alert, nowMs) ? this.forNewAlerts : this.forOthers;
    const name = readAlertName(alert.labels);
    const routedName = [name, ...this.listReceivers(alert)].join('\n');
    const charge = { allowance, bytes: estimateAlertBytes(alert), name, routedName };
    if (allowance.hasRoom(charge)) return { alert, charge };
    if (stored !== undefined) return { alert: shareTexts(alert, stored), charge: null };
    return previous === undefined ? null : { alert: shareTexts(alert, previous.alert), charge: previous.charge };
  }

  private delete(fingerprint: string): void {
    const kept = this.messagesByFingerprint.get(fingerprint);
    kept?.charge?.allowance.add({ ...kept.charge, bytes: -kept.charge.bytes });
    this.messagesByFingerprint.delete(fingerprint);
  }
}

/**
 * An amount of memory in which a flood of one alert name stops at two thirds. That leaves room for other names, and for
 * other receivers' alerts with the same name.
 */
class Allowance {
  private readonly bytesByName = new Map<string, number>();
  private readonly bytesByRoutedName = new Map<string, number>();

  constructor(private freeBytes: number) {}

  hasRoom({ name, routedName, bytes }: Charge): boolean {
    const freeBytes = this.freeBytes - bytes;
    if ((this.bytesByName.get(name) ?? 0) + bytes <= NAME_FACTOR * freeBytes) return true;
    return (this.bytesByRoutedName.get(routedName) ?? 0) + bytes <= RECEIVER_SHARE * freeBytes;
  }

  /** Counts bytes as used. Negative bytes are released. */
  add({ name, routedName, bytes }: Charge): void {
    this.freeBytes -= bytes;
    addOrDelete(this.bytesByName, name, bytes);
    addOrDelete(this.bytesByRoutedName, routedName, bytes);
  }
}

function isLater(alert: Alert, other: Alert, nowMs: number): boolean {
  return alert.updatedAtMs > other.updatedAtMs && !isImplausiblyInFuture(alert.updatedAtMs, nowMs);
}

/** Returns whether `shareTexts` would lose nothing of a message. */
function canShareTexts({ resolution, generatorURL, annotations }: Alert, known: Alert): boolean {
  if (resolution?.value !== undefined || resolution?.continuedBy !== undefined) return false;
  return generatorURL === known.generatorURL && isDeepStrictEqual(annotations, known.annotations);
}

/** Returns the message with the strings of `known`, so that its own can be garbage collected. */
function shareTexts(alert: Alert, known: Alert): Alert {
  return { ...withStoredTexts(alert, known), labels: known.labels };
}
