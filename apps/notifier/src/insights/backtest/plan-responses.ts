// Decides when the people in a simulation do what they did in reality.
import { getOrAdd, indexBy } from '@tocsin/common/collections';
import { descending } from '@tocsin/common/order';
import type { NotifierConfig } from '../../config/notifier-config';
import { matchRoutes } from '../../routing/route';
import { createPersonTest } from '../../storage/timeline/pages';
import type { SimulatedResponse } from '../explain/simulation/simulation';
import type { Firing, FiringIndex } from './firing';
import { type DeliveryKind, FirstDeliveries } from './first-deliveries';
import type { RecordedResponse, Recording } from './recording';

/** The responses for one simulation. */
interface ResponsePlan {
  /** The responses that happen at their recorded times, oldest first. */
  readonly timed: readonly SimulatedResponse[];
  /** The responses to the firings that begin only after their recorded acknowledgement. */
  readonly lateByFiring: ReadonlyMap<Firing, LateResponses>;
}

/** Responses that wait for the first page or notification about a firing. */
interface LateResponses {
  readonly trigger: DeliveryKind;
  /** When the trigger happened in reality, in epoch ms. The responses keep their distance from it. */
  readonly recordedAtMs: number;
  readonly responses: SimulatedResponse[];
}

/**
 * Applies the recorded responses to the `firings` of a simulation. `base` is the configuration before the change, under
 * which people are assumed to have responded.
 */
export function planResponses(recording: Recording, firings: FiringIndex, base: NotifierConfig): ResponsePlan {
  const firstDeliveries = new FirstDeliveries(recording.firings, createPersonTest(base));
  for (const event of recording.deliveries) firstDeliveries.add(event);

  const timed: SimulatedResponse[] = [];
  const lateByFiring = new Map<Firing, LateResponses>();
  const lateRecordedByFiring = new Map<Firing, Firing>();
  for (const response of recording.responses) {
    const onTime: NonNullable<SimulatedResponse['alerts']>[number][] = [];
    for (const recorded of response.firings) {
      const exceptReceivers = listOtherReceivers(base, recorded, response.receiver);
      for (const firing of listFirstCounterparts(firings, recorded, response.atMs)) {
        const alert = { fingerprint: firing.fingerprint, exceptReceivers };
        // Once a response is late, the following ones are too, so that they stay in order.
        if (firing.receivedAtMs <= response.atMs && lateRecordedByFiring.get(firing) !== recorded) {
          onTime.push(alert);
          continue;
        }
        lateRecordedByFiring.set(firing, recorded);
        const late = getOrAdd(lateByFiring, firing, () => startLateResponses(firstDeliveries, recorded, response));
        late.responses.push({ ...toSimulated(response, base), alerts: [alert] });
      }
    }
    if (onTime.length > 0) timed.push({ ...toSimulated(response, base), alerts: onTime });
  }
  return { timed, lateByFiring };
}

/** Returns the responses with their times in the simulation, in which their trigger happens at `triggerMs`. */
export function scheduleLateResponses(late: LateResponses, triggerMs: number): SimulatedResponse[] {
  const shiftMs = triggerMs - late.recordedAtMs;
  return late.responses.map((response) => {
    const { atMs, untilMs } = response;
    return { ...response, atMs: atMs + shiftMs, untilMs: untilMs === null ? null : untilMs + shiftMs };
  });
}

/** Returns the counterparts that a response at `atMs` is about: of each alert, the first one that isn't over by then. */
function listFirstCounterparts(firings: FiringIndex, recorded: Firing, atMs: number): Firing[] {
  const open = firings.listCounterparts(recorded).filter(({ endsAtMs }) => endsAtMs >= atMs);
  const newestFirst = open.sort(descending('receivedAtMs'));
  return [...indexBy(newestFirst, 'fingerprint').values()];
}

function startLateResponses(deliveries: FirstDeliveries, recorded: Firing, { atMs }: RecordedResponse): LateResponses {
  const trigger = deliveries.findMs(recorded, 'page') <= atMs ? 'page' : 'notification';
  return { trigger, recordedAtMs: Math.min(atMs, deliveries.findMs(recorded, trigger)), responses: [] };
}

/**
 * Returns the other receivers that got the alert in reality. A response is about one group, so their groups didn't get
 * it. Any group that the change creates does.
 */
function listOtherReceivers(base: NotifierConfig, { labels }: Firing, receiver: string): string[] {
  const receivers = matchRoutes(base.routes, labels).map((route) => route.receiver);
  return receivers.includes(receiver) ? receivers.filter((name) => name !== receiver) : [];
}

function toSimulated(response: RecordedResponse, base: NotifierConfig): SimulatedResponse {
  const { firings: _, receiver, ...fields } = response;
  const { atMs, untilMs } = fields;
  // If the end came from `acknowledge_timeout`, leave it to the simulated policy, which may have a different one.
  const isByPolicy = untilMs !== null && untilMs - atMs === base.escalationPolicies.get(receiver)?.acknowledgeTimeoutMs;
  return { ...fields, untilMs: isByPolicy ? null : untilMs };
}
