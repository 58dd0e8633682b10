import { Injectable } from '@nestjs/common';
import { chunk } from '@tocsin/common/collections';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { copyMembers, type DueQueue } from '@tocsin/state/due-queue/due-queue';
import { GroupTimersService } from '../../dispatch/group-timers.service';
import { GroupIndex } from '../../dispatch/groups';
import { CarryOverService } from '../../on-call/carry-over/carry-over.service';
import { applyOverrides } from '../../on-call/shifts/live-override';
import type { IntegrationRegistry } from '../../receivers/configured.integration';
import type { RouteTree } from '../../routing/route';
import { AlertStore, type AlertView } from '../../storage/alerts/alert-store';
import { FlushQueue } from '../../storage/notifications/due-queues';
import { indexInhibition } from '../../suppression/inhibition/inhibition-index';
import { ActiveConfig, indexGroups } from '../active-config';
import type { NotifierConfig } from '../notifier-config';

/** The flag that controls what a reload does to group timers. */
export abstract class ReloadOptions {
  /** Whether a reload restarts all group timers, as in Alertmanager. Source: `--dispatch.restart-timers-on-reload`. */
  abstract readonly restartTimersOnReload: boolean;
}

/** The maximum number of group timers that one command copies. */
const MAX_BATCH = 1_000;

/**
 * Moves groups, with their timers and escalations, from one configuration to the next.
 *
 * A group whose route is unchanged keeps its timer, shortened if the route's intervals are now shorter. Groups of new
 * routes wait for `group_wait`.
 */
@Injectable()
export class ConfigActivationService {
  constructor(
    private readonly options: ReloadOptions,
    private readonly active: ActiveConfig,
    private readonly alertStore: AlertStore,
    private readonly flushQueue: FlushQueue,
    private readonly carryOver: CarryOverService,
    private readonly timers: GroupTimersService,
  ) {}

  /** Replaces the running configuration. If the timers can't be copied, it throws and keeps the running one. */
  async activate(config: NotifierConfig, integrations: IntegrationRegistry): Promise<void> {
    const { active, alertStore, flushQueue, carryOver } = this;
    const from = active.config.routes;
    const groups = indexGroups({ config, integrations });
    const inhibition = indexInhibition(config.inhibitRules, []);
    active.incoming = { groups, inhibition };
    try {
      await runInSlices(addAlerts(alertStore.alerts, active.incoming));
      if (from.partition !== config.routes.partition) await copyTimers(flushQueue, from, config.routes, groups);
      await carryOver.carryOver(active.groups, { config, groups, integrations });
      const withOverrides = applyOverrides(config, active.config.liveOverrides);
      Object.assign(active, { config: withOverrides, integrations, groups, inhibition });
    } finally {
      active.incoming = null;
    }
  }

  /** Sets or adjusts the group timers after a reload has replaced the routing tree `previous`. Never throws. */
  async updateTimers(previous: RouteTree): Promise<void> {
    if (this.options.restartTimersOnReload) return this.timers.restart();
    await this.timers.setMissing();
    await this.timers.shortenWaits(previous);
  }

  /** Takes over the timers and escalations of a routing tree that ran before this start, and returns its groups. */
  async adoptGroups(previous: RouteTree): Promise<GroupIndex> {
    const { active, flushQueue } = this;
    const { routes } = active.config;
    if (!this.options.restartTimersOnReload) {
      if (previous.partition !== routes.partition) await copyTimers(flushQueue, previous, routes, active.groups);
      await this.timers.shortenWaits(previous);
    }
    const previousGroups = new GroupIndex(previous, this.alertStore.alerts.values());
    await this.carryOver.carryOver(previousGroups, active);
    return previousGroups;
  }
}

/**
 * Adds all stored alerts to the new configuration's group and inhibition indexes. The indexes already receive live
 * changes from the alert store while this runs.
 */
function* addAlerts(
  alerts: AlertView,
  { groups, inhibition }: Pick<ActiveConfig, 'groups' | 'inhibition'>,
): Sliced<void> {
  for (const fingerprint of Array.from(alerts.values(), (alert) => alert.fingerprint)) {
    yield;
    // The alert may have changed in the meantime.
    const after = alerts.get(fingerprint);
    if (after === undefined) continue;
    const added = [{ fingerprint, before: null, after }];
    groups.apply(added);
    inhibition?.apply(added);
  }
}

/**
 * Copies the next flush time of each group whose route exists in both routing trees to the new tree's queue partition.
 */
async function copyTimers(queue: DueQueue, from: RouteTree, to: RouteTree, groups: GroupIndex): Promise<void> {
  const kept = [...groups.groups()].filter(({ route }) => from.byId.has(route.id)).map(({ id }) => id);
  for (const batch of chunk(kept, MAX_BATCH)) {
    await copyMembers(queue, from.partition, to.partition, batch);
  }
}
