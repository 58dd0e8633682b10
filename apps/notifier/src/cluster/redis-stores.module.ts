import { type DynamicModule, Global, Module, type OnModuleInit } from '@nestjs/common';
import { DiscoveryModule } from '@nestjs/core';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { RedisBackend } from '@tocsin/state/instance/backend';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { NotifierMetrics } from '../dispatch/notifier.metrics';
import { MemoryCheckService } from '../storage/alerts/memory-check.service';
import { RedisSavedUsage, SavedUsage } from '../storage/alerts/saved-usage.store';
import { StateConnection } from '../storage/connection/state-connection';
import { TimelineModule } from '../storage/timeline/timeline.module';
import { WebModule } from '../web/server/web.module';
import { ActiveGroupSource } from './ports/active-group-source';
import { LocalStateService } from './outage-mode/local-state.service';
import { MergeBackService } from './outage-mode/merge-back.service';
import { OutageModeService } from './outage-mode/outage-mode.service';
import { OutageReportService } from './outage-mode/outage-report.service';
import { OutageMetrics } from './outage-mode/outage.metrics';
import { portProviders } from './ports/ports.provider';
import { RedisConnectionService } from './redis/redis-connection.service';
import { RedisDataSet } from './redis/redis-data-set.store';
import { RedisState } from './redis/redis-state.store';
import { NotificationReplica } from './replica/replicated-notification-log.store';
import { SharedDataSet } from './outage-mode/shared-data-set';
import { GroupSource, SharedPorts, StatePorts } from './ports/state-ports';
import { SwitchedState } from './outage-mode/switched-state.store';

/** Provides the state that notifiers share in Redis, with outage mode. */
@Global()
@Module({
  imports: [DiscoveryModule, TimelineModule, WebModule],
  providers: [
    ...portProviders,
    LocalStateService,
    MemoryCheckService,
    MergeBackService,
    NotificationReplica,
    OutageMetrics,
    OutageModeService,
    OutageReportService,
    RedisState,
    { provide: GroupSource, useClass: ActiveGroupSource },
    { provide: SharedDataSet, useClass: RedisDataSet },
    { provide: SavedUsage, useClass: RedisSavedUsage },
    { provide: StateConnection, useClass: RedisConnectionService },
    factory({ provide: SwitchedState, inject: [RedisState], useFactory: ({ switched }) => switched }),
    factory({ provide: SharedPorts, inject: [SwitchedState], useFactory: ({ shared }) => shared }),
    factory({ provide: StatePorts, inject: [SwitchedState], useFactory: ({ ports }) => ports }),
    factory({ provide: UnreadableRows, inject: [RedisState], useFactory: ({ unreadable }) => unreadable }),
  ],
  exports: [...portProviders, MemoryCheckService, StatePorts, StateConnection, UnreadableRows],
})
export class RedisStoresModule implements OnModuleInit {
  static forRoot(backend: RedisBackend): DynamicModule {
    return { module: RedisStoresModule, providers: [{ provide: RedisBackend, useValue: backend }] };
  }

  constructor(
    private readonly backend: RedisBackend,
    private readonly registry: MetricsRegistry,
    private readonly metrics: NotifierMetrics,
  ) {}

  onModuleInit(): void {
    this.registry.beforeScrape(() => this.metrics.all.clockSkew.set(this.backend.skewMs() / 1000));
  }
}
