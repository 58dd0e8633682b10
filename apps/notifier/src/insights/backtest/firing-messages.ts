import { ascending } from '@tocsin/common/order';
import { DAY_MS } from '@tocsin/common/time/units';
import { NO_DATA } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import type { ReceivedAlert } from '../explain/simulation/simulation';
import { compareReceived, type Firing } from './firing';

/** A firing alert is sent with an end this long after the simulation, so that it needs no refresh. */
const BEYOND_END_MS = 365 * DAY_MS;

/** Returns the messages with which senders report these firings, in the order in which the notifier receives them. */
export function listFiringMessages(firings: readonly Firing[], simulationEndMs: number): ReceivedAlert[] {
  // The sort is stable, so the end of a firing stays before a new firing of the same alert at the same time.
  const oldestFirst = firings.toSorted(compareReceived);
  const sent = oldestFirst.filter(({ replay }) => replay?.isDropped !== true);
  return sent.flatMap((firing) => toMessages(firing, simulationEndMs + BEYOND_END_MS)).sort(ascending('atMs'));
}

function toMessages(firing: Firing, farMs: number): ReceivedAlert[] {
  const { receivedAtMs, endsAtMs, isAbandoned, annotations, noDataChanges } = firing;
  const announcedEndMs = isAbandoned ? endsAtMs : farMs;
  const messages = [toMessage(firing, receivedAtMs, announcedEndMs, {})];
  for (const { atMs, reason } of noDataChanges) {
    messages.push(toMessage(firing, atMs, announcedEndMs, reason === null ? {} : { [NO_DATA]: reason }));
  }
  if (!isAbandoned && endsAtMs !== Infinity) messages.push(toMessage(firing, endsAtMs, endsAtMs, annotations));
  return messages;
}

function toMessage(firing: Firing, atMs: number, endsAtMs: number, annotations: Labels): ReceivedAlert {
  const { fingerprint, labels, startsAtMs, generatorURL } = firing;
  const times = { startsAtMs, endsAtMs, updatedAtMs: atMs, startsAtOffsetMin: 0, endsAtOffsetMin: 0 };
  return { atMs, alert: { fingerprint, labels, annotations, generatorURL, timeout: false, ...times } };
}
