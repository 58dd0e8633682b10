import { getOrAdd } from '@tocsin/common/collections';
import { nullLog } from '@tocsin/common/log/log';
import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { ascending } from '@tocsin/common/order';
import { ProgressCheck } from '@tocsin/common/time/progress';
import { SimulatedClock } from '@tocsin/common/time/simulated-clock';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { type Claim, LEASE_MS, type PartitionCapacity } from '@tocsin/state/due-queue/due-queue';
import type { LeasedClaim } from '@tocsin/state/due-queue/due-runner';
import type { NotifierConfig } from '../../../config/notifier-config';
import type { FlushReports } from '../../../dispatch/flush/flush-report.service';
import { NotifierMetrics } from '../../../dispatch/notifier.metrics';
import { ignoresAcknowledgements, IntegrationRegistry } from '../../../receivers/configured.integration';
import { describeIntegration } from '../../../receivers/integration-kinds';
import { DELIVERED } from '../../../receivers/sending/sender';
import type { Integration, Notification } from '../../../receivers/integration';
import { isNotifiedAsFiring } from '../../../storage/notifications/notification-record';
import type { TimelineEvent } from '../../../storage/timeline/timeline-event';
import { EventStates } from '../../../storage/timeline/timeline-store';
import { SilenceLookup } from '../../../suppression/silences/silence-lookup';
import { IdleGroups } from './idle-groups';
import { assembleSimulatedPipeline, type SimulatedPipeline } from './simulated-pipeline';
import type { Scenario, SimulatedNotification, SimulatedResponse, Simulation } from './simulation';

/** The maximum number of flushes, or of one integration's deliveries, that are taken from a queue at a time. */
const MAX_CLAIMS = 256;

/** Each round makes at least one flush or delivery, and the largest supported state has far fewer due at one time. */
const MAX_ROUNDS_AT_ONE_TIME = 1_000_000;

/** The cost of one flush or delivery, in units of `MAX_WORK`. */
const CLAIM_WORK = 10;

/** How long the acknowledgements of a group without alerts are kept. */
const ACKNOWLEDGEMENT_RETENTION_MS = 6 * 3_600_000;

const UNKNOWN_BUILD: BuildInfo = {
  version: '',
  revision: '',
  branch: '',
  buildUser: '',
  buildDate: '',
  runtime: '',
  platform: '',
  arch: '',
};

/** Follows a simulation that is too long to keep all of its notifications and events. */
export interface SimulationObserver {
  /** Whether flushes record their `verdict` events, which takes a large share of the time. */
  readonly needsFlushEvents: boolean;
  onEvent(event: TimelineEvent): void;
  /** Gets the simulated time whenever it moves, in epoch ms. */
  onTime(nowMs: number): void;
}

/** A store that never encodes the queues, alerts, and notification records, because no simulation loads them again. */
class WriteOnlyStore extends MemoryStore {
  override beforeCommit(): void {}
}

/** Runs a scenario with the services of a notifier and state in memory. The clock jumps to whatever is due next. */
export class SimulatedNotifier {
  private readonly clock: SimulatedClock;
  private readonly pipeline: SimulatedPipeline;
  /** Stays empty without an observer, so that every flush runs. */
  private readonly idleGroups: IdleGroups;
  private readonly positionsByIntegration: ReadonlyMap<Integration, number>;
  private readonly notifications: SimulatedNotification[] = [];
  private readonly events: TimelineEvent[] = [];
  private readonly states = new EventStates();
  /** When an integration that has reached its rate limit accepts the next notification, epoch ms. */
  private capacityAtMs = Infinity;
  /** How many of the scenario's alerts have been received so far. */
  private received = 0;
  /** The responses that are still to come, latest first. */
  private readonly responses: SimulatedResponse[];
  private readonly progress = new ProgressCheck('the simulation', MAX_ROUNDS_AT_ONE_TIME);
  private rechecked = 0;
  private work = 0;

  /** With an `observer`, the result of the simulation has no notifications or events. */
  constructor(
    config: NotifierConfig,
    private readonly scenario: Scenario,
    private readonly observer: SimulationObserver | null = null,
  ) {
    this.responses = scenario.acknowledgements.toReversed();
    this.clock = new SimulatedClock(scenario.startMs);
    this.pipeline = assembleSimulatedPipeline({
      store: new WriteOnlyStore(),
      clock: this.clock,
      config,
      integrations: createRecordingIntegrations(config, (...sent) => this.recordNotification(...sent)),
      silences: new SilenceLookup(scenario.silences, scenario.startMs),
      // The pipeline's services require metrics. These are never exposed for scraping.
      metrics: new NotifierMetrics(new MetricsRegistry(false), UNKNOWN_BUILD),
      timeline: { record: (event) => this.recordEvent(event) },
      aroundReport: (report) => (observer === null ? report : this.observeFlushes(report, observer)),
      log: nullLog,
      jitter: { next: () => 0 },
    });
    const { active, alertStore, suppression, gates } = this.pipeline;
    this.idleGroups = new IdleGroups(active, alertStore.alerts, suppression);
    this.positionsByIntegration = new Map(active.integrations.all().map((integration, at) => [integration, at]));
    gates.onCapacity((atMs) => {
      this.capacityAtMs = Math.min(this.capacityAtMs, atMs);
    });
  }

  /** Runs the whole scenario, however long it takes. */
  async run(): Promise<Simulation> {
    while (await this.advance());
    return this.simulation();
  }

  /** Runs an untrusted scenario. Stops and returns null if it exceeds `maxWork` (see `MAX_WORK`). */
  async runWithin(maxWork: number): Promise<Simulation | null> {
    while (await this.advance()) if (this.work > maxWork) return null;
    return this.simulation();
  }

  /** Adds responses while the simulation runs, for people who respond to a simulated notification. */
  addResponses(responses: readonly SimulatedResponse[]): void {
    for (const response of responses) {
      const place = this.responses.findLastIndex(({ atMs }) => atMs > response.atMs) + 1;
      this.responses.splice(place, 0, response);
    }
  }

  private observeFlushes(report: FlushReports, observer: SimulationObserver): FlushReports {
    return {
      started: () => {},
      flushed: (flush) => {
        this.idleGroups.flushed(flush);
        if (observer.needsFlushEvents) report.flushed(flush);
      },
    };
  }

  private simulation(): Simulation {
    const { notifications, events } = this;
    const { startMs, endMs } = this.scenario;
    return { startMs, endMs, notifications, events };
  }

  /** Does what is due next. Returns false at the end of the scenario. */
  private async advance(): Promise<boolean> {
    const { endMs, alerts, rechecksAtMs = [] } = this.scenario;
    const { flushQueue, deliveryQueue } = this.pipeline;
    const happensMs = Math.min(alerts[this.received]?.atMs ?? Infinity, this.responses.at(-1)?.atMs ?? Infinity);
    const recheckMs = rechecksAtMs[this.rechecked] ?? Infinity;
    const nextMs = Math.min(happensMs, recheckMs, flushQueue.nextDueMs, await this.findNextDeliveryMs());
    if (nextMs > endMs) return false;
    const nowMs = Math.max(this.clock.nowMs(), nextMs);
    this.progress.step(nowMs);
    this.clock.set(nowMs);
    this.observer?.onTime(nowMs);
    const first = this.received;
    while ((alerts[this.received]?.atMs ?? Infinity) <= nowMs) this.received++;
    if (this.received > first) {
      this.work += this.received - first;
      const received = alerts.slice(first, this.received).map(({ alert }) => alert);
      await this.pipeline.ingest.ingest(received, nowMs);
    }
    for (let due = this.takeResponse(nowMs); due !== undefined; due = this.takeResponse(nowMs)) await this.respond(due);
    if (recheckMs <= nowMs) await this.recheck();
    if (flushQueue.nextDueMs <= nowMs) await this.flush();
    if (deliveryQueue.nextDueMs <= nowMs) await this.deliver();
    return true;
  }

  private async recheck(): Promise<void> {
    this.rechecked++;
    await this.pipeline.earlyFlushes.flushEscalations();
  }

  private takeResponse(nowMs: number): SimulatedResponse | undefined {
    return (this.responses.at(-1)?.atMs ?? Infinity) <= nowMs ? this.responses.pop() : undefined;
  }

  private async respond(response: SimulatedResponse): Promise<void> {
    const { acknowledgements, reassignments, active } = this.pipeline;
    const { action, by, note, to } = response;
    await this.deleteOldAcknowledgements();
    for (const [id, alerts] of this.findAlertsByGroup(response)) {
      this.work += CLAIM_WORK + active.groups.members(id).size;
      this.idleGroups.forget(id);
      if (to !== undefined) await reassignments.reassign(id, { by, note, to, alerts });
      else if (action === 'acknowledged') await acknowledgements.acknowledge(id, response, { alerts });
      else await acknowledgements.unacknowledge(id, by, { alerts });
    }
  }

  /** Deletes what a notifier's cleanup would, because each end of an acknowledged alert searches all that remain. */
  private async deleteOldAcknowledgements(): Promise<void> {
    const { acknowledgementStore, active } = this.pipeline;
    const beforeMs = this.clock.nowMs() - ACKNOWLEDGEMENT_RETENTION_MS;
    for (const { groupId, changedAtMs } of acknowledgementStore.values()) {
      const isOld = changedAtMs < beforeMs && active.groups.group(groupId) === undefined;
      if (isOld) await acknowledgementStore.write([{ kind: 'delete', id: groupId }]);
    }
  }

  /** Returns the fingerprints that a response is about, by group ID. They are null if the response names no alerts. */
  private findAlertsByGroup({ alerts }: SimulatedResponse): ReadonlyMap<string, ReadonlySet<string> | null> {
    const { alertStore, active } = this.pipeline;
    if (alerts === undefined) return new Map(Array.from(active.groups.groups(), ({ id }) => [id, null]));
    const alertsByGroup = new Map<string, Set<string>>();
    for (const { fingerprint, exceptReceivers } of alerts) {
      const alert = alertStore.alerts.get(fingerprint);
      for (const { id, route } of alert === undefined ? [] : active.groups.listGroupsForAlert(alert)) {
        if (!exceptReceivers.includes(route.receiver)) getOrAdd(alertsByGroup, id, () => new Set()).add(fingerprint);
      }
    }
    return alertsByGroup;
  }

  private async flush(): Promise<void> {
    const { flushQueue, flusher, active } = this.pipeline;
    const { claims } = await flushQueue.claim(
      [{ partition: active.config.routes.partition, max: MAX_CLAIMS }],
      LEASE_MS,
    );
    const needed = claims.filter((claim) => !this.skipIfIdle(claim));
    for (const { id } of needed) this.work += CLAIM_WORK + active.groups.members(id).size;
    if (needed.length > 0) await flusher.flush(needed.map(withLease));
  }

  /** Moves a flush that would change nothing to the group's next turn. Returns false if the flush has to run. */
  private skipIfIdle(claim: Claim): boolean {
    const nextMs = this.idleGroups.findNextFlushMs(claim.id, this.clock.nowMs());
    if (nextMs === null) return false;
    this.pipeline.flushQueue.completeNow([{ claim, unchanged: nextMs, changed: nextMs }]);
    return true;
  }

  private async deliver(): Promise<void> {
    const { deliveryQueue, deliverer } = this.pipeline;
    const partitions = this.listCapacities().map(({ partition, max }) => ({
      partition,
      max: Math.min(max, MAX_CLAIMS),
    }));
    const { claims } = await deliveryQueue.claim(partitions, LEASE_MS);
    this.work += CLAIM_WORK * claims.length;
    if (claims.length > 0) await deliverer.deliver(claims.map(withLease));
  }

  /** Returns when the next delivery is due and its integration can take it, or Infinity if there is none. */
  private async findNextDeliveryMs(): Promise<number> {
    const { deliveryQueue } = this.pipeline;
    if (deliveryQueue.nextDueMs === Infinity) return Infinity;
    this.capacityAtMs = Infinity;
    const partitions = this.listCapacities().map(({ partition }) => ({ partition, max: 0 }));
    const { nextDueMs } = await deliveryQueue.claim(partitions, LEASE_MS);
    return Math.min(this.capacityAtMs, nextDueMs ?? Infinity);
  }

  /** Returns the capacities of only the integrations that have deliveries, in the order of the configuration. */
  private listCapacities(): PartitionCapacity[] {
    const { deliveryQueue, gates, active } = this.pipeline;
    const waiting = deliveryQueue.listPartitions().flatMap((key) => active.integrations.byKey(key) ?? []);
    return gates.capacities(waiting.sort(ascending((one) => this.positionsByIntegration.get(one) ?? 0)));
  }

  private recordEvent(event: TimelineEvent): void {
    if (!this.states.update(event.state)) return;
    if (this.observer === null) this.events.push(event);
    else this.observer.onEvent(event);
  }

  private recordNotification(
    { receiver, key }: Pick<Integration, 'receiver' | 'key'>,
    notification: Notification,
  ): void {
    const { alerts } = notification;
    this.work += alerts.length;
    if (this.observer !== null) return;
    this.notifications.push({
      ...notification,
      atMs: this.clock.nowMs(),
      receiver,
      integration: key,
      status: alerts.some(isNotifiedAsFiring) ? 'firing' : 'resolved',
    });
  }
}

/** Marks a queue entry's lease as never expiring, because no other worker uses a simulation's queues. */
function withLease(claim: Claim): LeasedClaim {
  return { ...claim, isHeld: () => true };
}

/**
 * Creates the configuration's integrations in a form that sends nothing. Each notification is passed to `record` and
 * counts as delivered.
 */
export function createRecordingIntegrations(
  config: NotifierConfig,
  record: (integration: Pick<Integration, 'receiver' | 'key'>, notification: Notification) => void,
): IntegrationRegistry {
  const integrations = config.receivers.flatMap(({ name, integrations, templateLanguage }) =>
    integrations.map((configured): Integration => {
      const described = describeIntegration(name, configured);
      const notify: Integration['notify'] = async (notification) => {
        record(described, notification);
        return DELIVERED;
      };
      const ignores = ignoresAcknowledgements(configured, config.templates[templateLanguage]);
      return { ...described, ignoresAcknowledgements: ignores, notify, close: async () => {} };
    }),
  );
  return new IntegrationRegistry(integrations);
}
