import { Injectable, Module } from '@nestjs/common';
import { OnStart } from '@tocsin/common/lifecycle/lifecycle.service';
import { ShutdownService } from '@tocsin/common/lifecycle/shutdown.service';
import { AuditLog } from '@tocsin/http/server/access/audit-log';
import { HttpServer } from '@tocsin/http/server/http-server';
import { DatasourceService } from '../../datasource/datasource.service';
import { WebService } from '../../web/web.service';
import { MetricsInputController, PushServerController } from './metrics-input.controller';

/** The ports for pushes have different routes from the main port, so they need an application of their own. */
@Module({ controllers: [MetricsInputController, PushServerController] })
class PushServerModule {}

/** Serves the ports that only accept metrics. */
@Injectable()
export class PushServerService {
  constructor(
    private readonly web: WebService,
    private readonly datasource: DatasourceService,
    private readonly shutdown: ShutdownService,
    private readonly audit: AuditLog,
  ) {}

  @OnStart('http')
  async startPushServer(): Promise<void> {
    if (this.web.pushListeners.length === 0) return;
    const providers = [
      { provide: DatasourceService, useValue: this.datasource },
      { provide: AuditLog, useValue: this.audit },
    ];
    const module = { module: PushServerModule, providers };
    const server = await HttpServer.create({ ...this.web.serverOptions, module });
    this.shutdown.add('intake', 'http server for metrics', () => server.close());
    for (const listener of this.web.pushListeners) server.serve(listener);
  }
}
