import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { NO_AUDIT_LOG } from '@tocsin/http/server/access/audit-log';
import { isResolved } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import type { StatePorts } from '@tocsin/notifier/cluster/ports/state-ports';
import { AcknowledgeableGroups } from '@tocsin/notifier/on-call/acknowledgements/acknowledgeable-groups.service';
import { findAcknowledgement } from '@tocsin/notifier/on-call/acknowledgements/acknowledgement';
import { AcknowledgementsService } from '@tocsin/notifier/on-call/acknowledgements/acknowledgements.service';
import { ChangeAcknowledgementsService } from '@tocsin/notifier/on-call/acknowledgements/change-acknowledgements.service';
import { NO_GROUP_SUPPRESSION } from '@tocsin/notifier/on-call/acknowledgements/group-suppression';
import { ReassignmentsService } from '@tocsin/notifier/on-call/acknowledgements/reassignments.service';
import { LinkedReassignmentService } from '@tocsin/notifier/on-call/actions/linked-reassignment.service';
import { createLinkServices } from '@tocsin/notifier/on-call/actions/testing/link-services';
import { AcknowledgementsMetrics } from '@tocsin/notifier/on-call/on-call.metrics';
import { OVERRIDES } from '@tocsin/notifier/on-call/shifts/live-override';
import type { AlertStore, StoredAlert } from '@tocsin/notifier/storage/alerts/alert-store';
import type { ModelNotifier } from '../model-notifier';
import { LINK_KEY } from './links';
import { type NightEvent, type NightOverride, OWN, PEOPLE, SECOND_MS, type Sent } from './night';
import type { ModelCluster } from './model-cluster';

type EventOf<Kind> = NightEvent & { readonly kind: Kind };
type Ports = Pick<StatePorts, 'rows' | 'acknowledgements' | 'records' | 'flushQueue'>;

const METRICS = new AcknowledgementsMetrics(new MetricsRegistry(false));

/**
 * Waits until a request can be served, and returns the services that serve it. During a Redis outage, the request goes
 * to the notifier with the index `via`, and only that one knows of it. Without `via`, it waits until Redis is back.
 */
export async function connectResponder(cluster: ModelCluster, via: number | undefined): Promise<Responder> {
  const { world, notifiers, shared, clock } = cluster;
  // A paused process serves no request, and its alerts may be out of date.
  const canServe = (one: ModelNotifier | null): boolean =>
    one?.isReady === true && one.process.pausedUntilMs < world.nowMs;
  for (;;) {
    const chosen = via === undefined ? null : notifiers[via];
    if (world.isUnavailable && chosen?.process.isInOutageMode && canServe(chosen)) {
      return new Responder(cluster, chosen, chosen.ports, true);
    }
    const ready = notifiers.find(canServe);
    if (ready && !world.isUnavailable && !notifiers.some((one) => one?.process.isInOutageMode)) {
      clock.caller = cluster.outside;
      const { rows, acknowledgements, log: records, flushQueue } = shared;
      return new Responder(cluster, ready, { rows, acknowledgements, records, flushQueue }, false);
    }
    await cluster.sleep(SECOND_MS);
  }
}

/** Serves one request of a person with the notifier's real services. */
export class Responder {
  private readonly groups;
  private readonly acknowledgements;
  private readonly reassignments;

  constructor(
    private readonly cluster: ModelCluster,
    private readonly notifier: ModelNotifier,
    private readonly ports: Ports,
    /** Whether the notifier is in outage mode. */
    readonly isLocal: boolean,
  ) {
    const { active, alerts, process: clock } = notifier;
    const { acknowledgements: store, records, flushQueue } = ports;
    const groups = new AcknowledgeableGroups(active, { alerts } as AlertStore, records, flushQueue, clock);
    const changes = new ChangeAcknowledgementsService(store, groups, cluster.timeline, clock, nullLog);
    this.groups = groups;
    this.acknowledgements = new AcknowledgementsService(changes, groups, METRICS);
    this.reassignments = new ReassignmentsService(changes, groups, NO_GROUP_SUPPRESSION);
  }

  /** The notifier that serves the request, and whether only it will know of it because Redis is down. */
  get origin(): { isLocal: boolean; servedBy: string } {
    return { isLocal: this.isLocal, servedBy: this.notifier.process.name };
  }

  /** Sends a request for each group. Returns the names of all alerts in the groups for which it was accepted. */
  async request(event: EventOf<'acknowledges' | 'unacknowledges' | 'reassigns'>): Promise<string[]> {
    const groupIds = Array.from(this.notifier.active.groups.groups(), ({ id }) => id);
    const namesByGroup = groupIds.map((id) => this.groups.group(id)!.members.map(getName));
    const accepted = await Promise.all(groupIds.map((id) => this.requestIn(id, event)));
    return namesByGroup.filter((_, at) => accepted[at]).flat();
  }

  async override({ schedule, person, insteadOf, inMs, lastsMs }: NightOverride, id: string): Promise<void> {
    const { nowMs } = this.cluster.world;
    const times = { startMs: nowMs + inMs, endMs: nowMs + inMs + lastsMs, createdAtMs: nowMs, changedAtMs: nowMs };
    const row = { id, schedule, person, insteadOf, by: 'dave', note: '', ...times };
    await this.ports.rows.of(OVERRIDES).write([{ kind: 'store', expectedVersion: 0, row }]);
  }

  /** Returns the names of the firing alerts that no one has acknowledged, as far as this notifier knows. */
  listUnacknowledged(): string[] {
    return this.listFiring().flatMap(({ name, acknowledger }) => (acknowledger === null ? [name] : []));
  }

  /** Acknowledges with the link or key of a page. Returns the alerts that no one had acknowledged before. */
  async acknowledgeByLink({ token }: Sent): Promise<string[]> {
    const before = this.listUnacknowledged();
    await this.createLinks().actions.act(token ?? '');
    const acknowledged = this.listFiring().filter(({ acknowledger }) => acknowledger !== null);
    return before.filter((name) => acknowledged.some((one) => one.name === name));
  }

  /** Reassigns to the next person with the link or key of a page. Returns the reassigned alerts by assignee. */
  async reassignByLink({ token, person }: Sent): Promise<ReadonlyMap<string, readonly string[]>> {
    const alertsByAssignee = new Map<string, string[]>();
    const free = this.listFiring().filter(({ acknowledger }) => (acknowledger ?? person) === person);
    const reassign: ReassignmentsService['reassign'] = async (groupId, request) => {
      const result = await this.reassignments.reassign(groupId, request);
      if (result.kind !== 'reassigned') return result;
      const moved = free.filter((one) => one.groupId === groupId && request.alerts?.has(one.fingerprint));
      alertsByAssignee.set(result.to, [...(alertsByAssignee.get(result.to) ?? []), ...moved.map(({ name }) => name)]);
      return result;
    };
    const service = new LinkedReassignmentService(
      this.createLinks().links,
      { reassign, hasPolicy: (_groupId) => true } as ReassignmentsService,
      NO_AUDIT_LOG,
    );
    await service.reassign(token ?? '');
    return alertsByAssignee;
  }

  private async requestIn(
    groupId: string,
    event: EventOf<'acknowledges' | 'unacknowledges' | 'reassigns'>,
  ): Promise<boolean> {
    if (event.kind === 'reassigns') {
      const result = await this.reassignments.reassign(groupId, { by: 'dave', to: event.to, note: '', alerts: null });
      return result.kind === 'reassigned';
    }
    if (event.kind === 'unacknowledges') {
      const alerts = event.fingerprints ?? null;
      return typeof (await this.acknowledgements.unacknowledge(groupId, 'dave', { alerts })) !== 'string';
    }
    const untilMs = event.forMs && this.cluster.world.nowMs + event.forMs;
    const alerts = event.isUnnamed ? null : new Set(event.alerts.map((alert) => fingerprint({ alertname: alert })));
    const request = { by: event.by ?? 'dave', note: '', untilMs };
    return typeof (await this.acknowledgements.acknowledge(groupId, request, { alerts })) !== 'string';
  }

  /** Returns the firing alerts, each with the person who has acknowledged it, or null. */
  private listFiring() {
    const nowMs = this.notifier.process.nowMs();
    return [...this.notifier.active.groups.groups()].flatMap(({ id: groupId }) => {
      const firing = this.groups.group(groupId)!.members.filter((alert) => !isResolved(alert, nowMs));
      return firing.map((alert) => {
        const acknowledger = this.findAcknowledgement(alert, groupId)?.by ?? null;
        return { groupId, name: getName(alert), fingerprint: alert.fingerprint, acknowledger };
      });
    });
  }

  private findAcknowledgement(alert: StoredAlert, groupId: string) {
    return findAcknowledgement(this.ports.acknowledgements.get(groupId) ?? null, alert, this.notifier.process.nowMs());
  }

  private createLinks() {
    const { active, alerts, process: clock } = this.notifier;
    return createLinkServices({
      groups: this.groups,
      key: LINK_KEY,
      linkedAlerts: this.cluster.links.linkedAlerts,
      alerts,
      ends: { haveResolved: () => Promise.resolve(false), isWithoutRedis: () => this.isLocal },
      listGroupsForAlert: (alert) => active.groups.listGroupsForAlert(alert),
      acknowledgements: this.acknowledgements,
      acknowledgedAt: () => ({ findForAlert: (alert, groupId) => this.findAcknowledgement(alert, groupId) }),
      silences: { setAll: () => Promise.reject(new Error('no one silences with a link in a night')) },
      suppression: NO_GROUP_SUPPRESSION,
      receivers: () => [...PEOPLE, OWN],
      audit: NO_AUDIT_LOG,
      clock,
    });
  }
}

function getName({ labels }: StoredAlert): string {
  return labels['alertname']!;
}
