import { Global, Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { AuditLog } from '@tocsin/http/server/access/audit-log';
import { Platform } from '@tocsin/state/instance/platform';
import { DiskTimeline } from '../timeline/disk-timeline.store';
import { RedisTimeline } from '../timeline/redis-timeline.store';
import { AuditController } from './audit.controller';
import { AuditOptions, AuditService, AuditStore } from './audit.service';

/** Keeps a program that changes something in a loop from filling the disk or Redis. */
const MAX_ENTRIES = 500_000;

/** Provides `AuditLog` to every module, and serves the entries. */
@Global()
@Module({
  controllers: [AuditController],
  providers: [
    AuditService,
    { provide: AuditLog, useExisting: AuditService },
    factory({ provide: AuditStore, inject: [Platform, AuditOptions], useFactory: openAuditStore }),
  ],
  exports: [AuditLog],
})
export class AuditModule {}

function openAuditStore({ backend }: Platform, options: AuditOptions): AuditStore {
  const { clock } = backend;
  const limits = { retentionMs: options.auditRetentionMs, maxEntries: MAX_ENTRIES };
  if (backend.kind === 'embedded') return new DiskTimeline({ store: backend.store, table: 'audit', clock, limits });
  const keys = { ...backend.keys, timeline: backend.keys.audit };
  return new RedisTimeline({ redis: backend.redis.commands, keys, clock, limits });
}
