import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { NO_BUILD } from '@tocsin/common/testing/no-build';
import { NO_ON_CALL } from '../../../on-call/testing/no-on-call';
import { IntegrationRegistry } from '../../../receivers/configured.integration';
import type { DeliveryOutcome } from '../../../receivers/delivery';
import type { Integration } from '../../../receivers/integration';
import { SilenceLookup } from '../../../suppression/silences/silence-lookup';
import { createDispatch, type Dispatch } from '../../create-dispatch';
import { LargeDeliveries } from '../../delivery/limits/large-deliveries.service';
import { DeliveryFixture } from '../../delivery/testing/delivery-fixture';
import { NotifierMetrics } from '../../notifier.metrics';

/** What a notifier's request comes to, after `afterMs` (default 0). */
export type Response = DeliveryOutcome & { readonly afterMs?: number };

/** Several notifiers on one state, in simulated time. One that joins earlier gets new notifications first. */
export class ClusterFixture extends DeliveryFixture {
  /** The requests that have ended. `startS` counts from the first flush. */
  readonly requests: { notifier: string; startS: number; isDelivered: boolean; sequence: number; alerts: number }[] =
    [];
  readonly notifiers = new Map<string, Dispatch>();
  /** The names of the notifiers that take no work, and say that they are catching up with Redis. */
  readonly catchingUp = new Set<string>();

  /** Starts a notifier whose requests get these responses, the last one repeatedly. Without any, it takes no work. */
  join(name: string, responses: readonly Response[]): void {
    const { clock, active, notifiers } = this;
    let count = 0;
    const notify: Integration['notify'] = async ({ sequence, alerts }, signal) => {
      const startS = Math.floor(this.sinceStart() / 1_000) - 1;
      const { afterMs = 0, ...response } = responses[count++] ?? responses.at(-1)!;
      const outcome = await this.after(afterMs, response, signal);
      const isDelivered = outcome.kind === 'delivered';
      this.requests.push({ notifier: name, startS, isDelivered, sequence, alerts: alerts.length });
      return outcome.kind !== 'delivered' && signal.aborted ? { ...outcome, mayBeDelivered: true } : outcome;
    };
    const listPeers = () =>
      [...notifiers].flatMap(([other, { failover }]) =>
        other === name ? [] : { name: other, ...failover.getReport(), isCatchingUp: this.catchingUp.has(other) },
      );
    const dispatch = createDispatch({
      state: this,
      active: {
        ...active,
        integrations: new IntegrationRegistry(active.integrations.all().map((one) => ({ ...one, notify }))),
      },
      peers: { selfName: name, list: listPeers, countNotifiers: () => notifiers.size },
      largeDeliveries: new LargeDeliveries(clock),
      onCall: NO_ON_CALL,
      silences: new SilenceLookup([]),
      clock,
      metrics: new NotifierMetrics(new MetricsRegistry(), NO_BUILD),
      timeline: { record: (event) => void this.events.push(event) },
      log: nullLog,
      jitter: { next: () => 0.5 },
    });
    const lagMs = notifiers.size;
    notifiers.set(name, dispatch);
    if (responses.length === 0) return;
    const lagging = {
      nowMs: () => clock.nowMs(),
      setTimer: (ms: number, run: () => void) => clock.setTimer(ms + lagMs, run),
    };
    this.startRunners(dispatch, lagging, () => !this.catchingUp.has(name));
  }

  /** Returns each request as, for example, `a fails at 0`. */
  story(): string[] {
    return this.requests.map(
      ({ notifier, isDelivered, startS }) => `${notifier} ${isDelivered ? 'delivers' : 'fails'} at ${startS}`,
    );
  }
}
