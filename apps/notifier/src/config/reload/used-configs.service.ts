import { Injectable } from '@nestjs/common';
import { Log } from '@tocsin/common/log/log';
import { ascending } from '@tocsin/common/order';
import { EarlyFlushesService } from '../../dispatch/flush/early-flushes.service';
import { GroupTimersService } from '../../dispatch/group-timers.service';
import { decodeRoutes, encodeRoutes, keepRouteIds } from '../../routing/earlier-routes';
import type { RouteTree } from '../../routing/route';
import { ActiveConfig } from '../active-config';
import type { NotifierConfig } from '../notifier-config';
import { ConfigActivationService } from './config-activation.service';
import { findRemovedByReload, type RemovedByReload } from './removed-by-reload';
import { RemovedGroupsService } from './removed-groups.service';
import { type UsedConfig, UsedConfigs } from './used-configs.store';

const MAX_RETIRED_TREES = 5;

/**
 * Makes a restart with a changed configuration behave like a reload: groups keep their timers if their route is
 * unchanged, and escalations follow their alerts to new groups.
 *
 * To do so, it stores each configuration's route IDs, which all notifiers of a cluster share. `start` and `update` must
 * not run during a reload.
 */
@Injectable()
export class UsedConfigsService {
  private hasStarted = false;
  /**
   * The most recent routing trees from which a reload removed a route, newest first. If the user undoes the edit, the
   * route gets its old ID back from these trees.
   */
  private retiredTrees: readonly RouteTree[] = [];

  constructor(
    private readonly store: UsedConfigs,
    private readonly active: ActiveConfig,
    private readonly activation: ConfigActivationService,
    private readonly timers: GroupTimersService,
    private readonly earlyFlushes: EarlyFlushesService,
    private readonly removedGroups: RemovedGroupsService,
    private readonly log: Log,
  ) {}

  /** Adopts the stored route IDs and the groups of earlier configurations. Call it before groups get new timers. */
  async start(): Promise<void> {
    const { store, active, log } = this;
    try {
      const routes = await loadRoutesWithKeptIds(store, active.config, this.knownConfig());
      if (routes.partition !== active.config.routes.partition) {
        await this.activation.activate({ ...active.config, routes }, active.integrations);
      }
      const previous = this.hasStarted ? [] : await store.all();
      for (const config of previous) if (!this.isActive(config.hash)) await this.replace(config);
      await store.remember(this.running());
      this.hasStarted = true;
    } catch (error) {
      log.warn('Cannot read the previous configurations; receivers of changed routes may be notified again', {
        err: error,
      });
    }
  }

  /**
   * Reads the stored route IDs again. Call it when Redis becomes available, because it may have been down at startup,
   * or when another notifier uses different IDs.
   */
  async update(): Promise<void> {
    const { active, timers, earlyFlushes } = this;
    const { config, groups } = active;
    const { partition } = config.routes;
    await this.start();
    if (active.config.routes.partition === partition) return;
    const replaced = { hash: null, partition, groups, integrations: [] };
    this.add(findRemovedByReload(replaced, active));
    await timers.setMissing();
    await earlyFlushes.rememberAll();
  }

  /** Returns the new configuration with the route IDs that the notifiers already use. Never throws. */
  async withKeptIds(config: NotifierConfig): Promise<NotifierConfig> {
    const { store, active } = this;
    const running = active.config.routes;
    let routes: RouteTree;
    try {
      routes = await loadRoutesWithKeptIds(store, config, this.knownConfig(), this.retiredTrees);
    } catch (error) {
      this.warn(error);
      routes = keepRouteIds(config.routes, [running], this.retiredTrees);
    }
    const losesRoute = running.byId.keys().some((id) => !routes.byId.has(id));
    if (losesRoute) this.retiredTrees = [running, ...this.retiredTrees].slice(0, MAX_RETIRED_TREES);
    return { ...config, routes };
  }

  /** Stores the new configuration and schedules the cleanup of what it removed. Call it after each reload. */
  reloaded(removed: RemovedByReload): void {
    this.store.remember(this.running()).catch((error: unknown) => this.warn(error));
    this.add(removed);
  }

  /** Returns the running configuration, or undefined until `start` has given its routes the stored IDs. */
  private knownConfig(): NotifierConfig | undefined {
    return this.hasStarted ? this.active.config : undefined;
  }

  private async replace(used: UsedConfig): Promise<void> {
    const { store, active, activation } = this;
    const { hash, integrations } = used;
    const tree = decodeTree(used);
    if (tree === null) return store.forget(hash);
    const previousGroups = await activation.adoptGroups(tree);
    const replaced = { hash, partition: tree.partition, groups: previousGroups, integrations };
    this.add(findRemovedByReload(replaced, active));
  }

  private add(removed: RemovedByReload): void {
    const { store, removedGroups } = this;
    const { configHash } = removed;
    const onDone = (): void => {
      if (configHash !== null && !this.isActive(configHash))
        store.forget(configHash).catch((error: unknown) => this.warn(error));
    };
    removedGroups.add(removed, onDone);
  }

  private running(): UsedConfig {
    const { config, integrations } = this.active;
    const { hash, routes } = config;
    const kept = [...routes.idByHash].filter(([ofRoute, id]) => ofRoute !== id);
    return {
      hash,
      routes: encodeRoutes(routes),
      ...(kept.length > 0 && { keptIds: Object.fromEntries(kept) }),
      integrations: integrations.all().map(({ key }) => key),
    };
  }

  private isActive(hash: number): boolean {
    return hash === this.active.config.hash;
  }

  private warn(error: unknown): void {
    this.log.warn(
      'Cannot read or store route IDs; receivers may be notified again after the next configuration change',
      { err: error },
    );
  }
}

type RoutedConfig = Pick<NotifierConfig, 'hash' | 'routes'>;

/**
 * Returns a configuration's routes with the IDs that the cluster already uses for them. If the configuration is new,
 * each route takes its ID from `running`, another stored configuration, or `retired`, in that order. Throws if the
 * store can't be read.
 */
async function loadRoutesWithKeptIds(
  store: Pick<UsedConfigs, 'all'>,
  { hash, routes }: RoutedConfig,
  running?: RoutedConfig,
  retired: readonly RouteTree[] = [],
): Promise<RouteTree> {
  const used = await store.all();
  const same = decodeTrees(used.filter((config) => config.hash === hash));
  if (same.length > 0) return keepRouteIds(routes, same);
  // Sort by hash, so that every notifier picks the same IDs.
  const others = used.filter((config) => config.hash !== running?.hash).sort(ascending('hash'));
  const earlier = [...(running ? [running.routes] : []), ...decodeTrees(others)];
  return keepRouteIds(routes, earlier, retired);
}

function decodeTrees(used: readonly UsedConfig[]): RouteTree[] {
  return used.flatMap((config) => decodeTree(config) ?? []);
}

function decodeTree({ routes, keptIds = {} }: UsedConfig): RouteTree | null {
  return decodeRoutes(routes, new Map(Object.entries(keptIds)));
}
