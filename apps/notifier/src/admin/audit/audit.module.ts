import { Global, Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { AuditLog } from '@tocsin/http/server/access/audit-log';
import { Platform } from '@tocsin/state/instance/platform';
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
      inject: [Platform, AuditOptions],
      useFactory: ({ backend }, options) => openAuditStore(backend, options.auditRetentionMs),
    }),
  ],
  exports: [AuditLog, AuditStore],
})
export class AuditModule {}
