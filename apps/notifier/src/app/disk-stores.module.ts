import { type DynamicModule, Global, Module } from '@nestjs/common';
import { DiscoveryModule, DiscoveryService } from '@nestjs/core';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { DiskBackend } from '@tocsin/state/instance/backend';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { DiskLiveness } from '../storage/alerts/liveness.store';
import { MemoryCheckService } from '../storage/alerts/memory-check.service';
import { DiskSavedUsage, SavedUsage } from '../storage/alerts/saved-usage.store';
import { StateConnection } from '../storage/connection/state-connection';
import { openDiskState } from '../storage/disk-state.store';
import { DiskRowStore } from '../storage/shared-rows/disk-row.store';
import { RetentionOptions } from '../storage/shared-rows/retention-options';
import { findSharedTables } from '../storage/shared-rows/shared-table.provider';
import { OpenPorts } from '../web/server/open-ports.client';
import { WebModule } from '../web/server/web.module';
import { DiskConnectionService } from './disk-connection.service';
import { OutageMetrics } from '../cluster/outage-mode/outage.metrics';
import { portProviders } from '../cluster/ports/ports.provider';
import { openRows, StatePorts } from '../cluster/ports/state-ports';

/** Provides the state of a single notifier, in SQLite. */
@Global()
@Module({
  imports: [DiscoveryModule, WebModule],
  providers: [
    ...portProviders,
    MemoryCheckService,
    OutageMetrics,
    { provide: SavedUsage, useClass: DiskSavedUsage },
    factory({ provide: UnreadableRows, inject: [DiskBackend], useFactory: ({ store }) => store.unreadable }),
    { provide: StateConnection, useClass: DiskConnectionService },
    // `OpenPorts` is injected so that the state is loaded only after the configuration and the ports have been checked.
    factory({
      provide: StatePorts,
      inject: [DiskBackend, RetentionOptions, DiscoveryService, MemoryCheckService, OpenPorts],
      useFactory: async ({ store, clock }, { dataRetentionMs }, discovery, memoryCheck, _ports) => {
        await memoryCheck.checkSaved();
        return {
          ...openDiskState({ store, clock, retentionMs: dataRetentionMs }),
          ...openRows(findSharedTables(discovery), (kind) => new DiskRowStore(kind, store)),
          liveness: new DiskLiveness(store),
        };
      },
    }),
  ],
  exports: [...portProviders, MemoryCheckService, StatePorts, StateConnection, UnreadableRows],
})
export class DiskStoresModule {
  static forRoot(backend: DiskBackend): DynamicModule {
    return { module: DiskStoresModule, providers: [{ provide: DiskBackend, useValue: backend }] };
  }
}
