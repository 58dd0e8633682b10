import { Global, Module } from '@nestjs/common';
import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { Log } from '@tocsin/common/log/log';
import { AuditLog, logChange } from '@tocsin/http/server/access/audit-log';
import { WebOptions } from './web.service';

/** Provides the audit log of the notifier in this process. An evaluator that runs on its own only writes log lines. */
@Global()
@Module({
  providers: [
    factory({
      provide: AuditLog,
      inject: [WebOptions, Log],
      useFactory: ({ notifier }, log): AuditLog =>
        notifier?.audit ?? { record: (actor, change) => Promise.resolve(logChange(log, actor, change)) },
    }),
  ],
  exports: [AuditLog],
})
export class AuditModule {}
