import { Global, Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { AuditLog } from '@tocsin/http/server/access/audit-log';
import { Platform } from '@tocsin/state/instance/platform';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { EventLog } from '../../storage/timeline/event-log.store';
import { SealingService } from '../../storage/timeline/sealing.service';
import { AuditController } from './audit.controller';
import { AuditOptions, AuditService } from './audit.service';
import { AuditStore, openAuditStore } from './audit.store';

/** Provides `AuditLog` to every module, and serves the entries. */
@Global()
@Module({
  controllers: [AuditController],
  providers: [
    AuditService,
    { provide: AuditLog, useExisting: AuditService },
    factory({
      provide: AuditStore,
      inject: [Platform, AuditOptions, UnreadableRows],
      useFactory: ({ backend }, options, unreadable) => openAuditStore(backend, options.auditRetentionMs, unreadable),
    }),
    { provide: EventLog, useExisting: AuditStore },
    SealingService,
  ],
  exports: [AuditLog, AuditStore],
})
export class AuditModule {}
