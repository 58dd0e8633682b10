import { Injectable } from '@nestjs/common';
import { unique } from '@tocsin/common/collections';
import { isResolved } from '@tocsin/labels/alert';
import type { GroupIndex } from '../../dispatch/groups';
import { AlertStore, getAlerts, type StoredAlert } from '../../storage/alerts/alert-store';
import { AcknowledgeableGroups } from '../acknowledgements/acknowledgeable-groups.service';
import { AlertEndsService } from '../acknowledgements/alert-ends.service';
import { ActiveOnCall } from '../active-on-call';
import { type ActionLink, getLinkCreatedMs, isCoveredByLink, hashReceiverName } from './action-links';
import type { LinkState, LinkSubject } from './link-state';
import { LinkedAlertsService } from './linked-alerts.service';

const RECEIVER_REMOVED =
  'The receiver of this notification has been removed, so it is not known which alerts it was about. Open the alerts instead.';

/** The firing alerts that a link covers. */
interface Coverage {
  readonly kind: 'covered';
  readonly subject: LinkSubject;
  /** Each alert, paired with the ID of each group that has notified the receiver of it. */
  readonly alertsInGroups: readonly (readonly [StoredAlert, string])[];
}

/** Finds the alerts of the notification that contained a link, in the groups that they are in now. */
@Injectable()
export class LinkCoverageService {
  constructor(
    private readonly active: ActiveOnCall,
    private readonly alertStore: AlertStore,
    private readonly groups: AcknowledgeableGroups,
    private readonly linkedAlerts: LinkedAlertsService,
    private readonly ends: AlertEndsService,
  ) {}

  /** Returns the firing alerts that a link covers, or the state of the link if there are none. */
  async find(link: ActionLink, nowMs: number): Promise<Coverage | LinkState> {
    const receiver = this.active.config.receivers
      .map(({ name }) => name)
      .find((name) => hashReceiverName(name) === link.receiver);
    if (receiver === undefined) return { kind: 'refused', message: RECEIVER_REMOVED };
    const firingAgain = await this.groups.firingAgain(link.groupId, receiver);
    const fingerprints = this.linkedAlerts.find(link.alerts.id);
    const linked = getAlerts(this.alertStore.alerts, fingerprints);
    const notified = await this.findNotified(link.groupId, receiver, [...firingAgain, ...linked], nowMs);
    const groupIdsByAlert = await this.keepCovered(link, fingerprints, receiver, notified);
    const alerts = [...groupIdsByAlert.keys()];
    const [groupId] = groupIdsByAlert.values();
    if (groupId === undefined) {
      if (firingAgain.length > 0 || notified.size > 0) return { kind: 'outdated' };
      const haveResolved = await this.ends.haveResolved(fingerprints, getLinkCreatedMs(link));
      return { kind: haveResolved ? 'resolved' : 'no data' };
    }
    const groupIds = unique(groupIdsByAlert.values());
    const inOtherGroups = await this.findInOtherGroups(groupIdsByAlert, receiver);
    const otherGroupIds = unique(inOtherGroups.map(([, id]) => id)).filter((id) => !groupIds.includes(id));
    const subject = { action: link.action, groupId, groupIds, otherGroupIds, by: receiver, alerts };
    return { kind: 'covered', subject, alertsInGroups: [...groupIdsByAlert, ...inOtherGroups] };
  }

  /**
   * Returns the firing alerts that a receiver was notified of for a group, each with the ID of its current group.
   * `earlier` lists previously notified alerts; any that are in another group, because a route change has moved them
   * or because a phone call covered several groups, are returned with that group's ID.
   */
  private async findNotified(
    groupId: string,
    receiver: string,
    earlier: readonly StoredAlert[],
    nowMs: number,
  ): Promise<ReadonlyMap<StoredAlert, string>> {
    const moved = new Set(
      earlier.filter((alert) => this.active.groups.listGroupsForAlert(alert).every(({ id }) => id !== groupId)),
    );
    const groupIdsByAlert = new Map<StoredAlert, string>();
    const groupIds = [groupId, ...collectGroupIds(this.active.groups, [...moved])];
    const loaded = await Promise.all(
      groupIds.map(async (id) => ({ id, notified: await this.groups.listNotifiedAlerts(id, receiver) })),
    );
    for (const { id, notified } of loaded) {
      for (const alert of this.groups.group(id)?.members ?? []) {
        const isMeant = (id === groupId || moved.has(alert)) && notified.has(alert.fingerprint);
        if (isMeant && !isResolved(alert, nowMs)) groupIdsByAlert.set(alert, id);
      }
    }
    return groupIdsByAlert;
  }

  /** Returns these alerts with each further group that has notified the receiver of them, as pairs with its ID. */
  private async findInOtherGroups(
    groupIdsByAlert: ReadonlyMap<StoredAlert, string>,
    receiver: string,
  ): Promise<(readonly [StoredAlert, string])[]> {
    const pairs = [...groupIdsByAlert].flatMap(([alert, groupId]) =>
      this.active.groups.listGroupsForAlert(alert).flatMap(({ id }) => (id === groupId ? [] : [[alert, id] as const])),
    );
    const found = await Promise.all(
      Array.from(
        Map.groupBy(pairs, ([, id]) => id),
        async ([id, ofGroup]) => {
          const notified = await this.groups.listNotifiedAlerts(id, receiver);
          return ofGroup.filter(([alert]) => notified.has(alert.fingerprint));
        },
      ),
    );
    return found.flat();
  }

  /**
   * Filters `notified` (alerts with their group IDs) down to the alerts of the notification that contained the link.
   */
  private async keepCovered(
    link: ActionLink,
    fingerprints: ReadonlySet<string>,
    receiver: string,
    notified: ReadonlyMap<StoredAlert, string>,
  ): Promise<ReadonlyMap<StoredAlert, string>> {
    const byGroup = Map.groupBy(notified, ([, id]) => id);
    const covered = Array.from(byGroup, async ([groupId, entries]) => {
      const lastDecidedAtMs = await this.groups.findLastDecidedAtMs(groupId, receiver);
      return entries.filter(([alert]) => isCoveredByLink(link, fingerprints, alert, lastDecidedAtMs));
    });
    return new Map((await Promise.all(covered)).flat());
  }
}

/** Returns the IDs of all groups that any of these alerts is in. */
export function collectGroupIds(groups: GroupIndex, alerts: readonly StoredAlert[]): Set<string> {
  return new Set(alerts.flatMap((alert) => groups.listGroupsForAlert(alert).map(({ id }) => id)));
}
