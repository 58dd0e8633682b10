import { type INestApplication, Injectable } from '@nestjs/common';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { HttpServer } from '@tocsin/http/server/http-server';
import { localUrl } from '@tocsin/http/server/listen-address';
import { ServerUrls } from '../addresses/server-urls';
import { StateReadiness } from '../cluster/state-readiness.service';
import { AccessRulesService } from '../web/server/access-rules.service';
import { API_BASE } from '../web/server/api-base';
import { OpenPorts } from '../web/server/open-ports.client';
import { RequestMonitoringService } from '../web/server/request-monitoring.service';
import { WebOptions } from '../web/server/web-options';

/** Runs the HTTP server, with the rules that apply to all routes. */
@Injectable()
export class HttpServerService {
  private server: HttpServer | null = null;

  constructor(
    private readonly options: WebOptions,
    private readonly ports: OpenPorts,
    private readonly urls: ServerUrls,
    private readonly accessRules: AccessRulesService,
    private readonly monitoring: RequestMonitoringService,
    private readonly readiness: StateReadiness,
    private readonly log: Log,
  ) {}

  /**
   * Initializes the application and serves it. Returns its URL for clients on this machine, without a trailing slash.
   */
  async serve(app: INestApplication): Promise<string> {
    const server = await HttpServer.attach(app, {
      log: this.log,
      routePrefix: this.urls.routePrefix,
      jsonBase: API_BASE,
      timeoutMs: this.options.webTimeoutMs,
      unavailableBecause: this.readiness.apiUnavailableBecause,
      ...this.accessRules.toServerOptions(),
      ...this.monitoring.toServerOptions(),
    });
    this.server = server;
    for (const listener of this.ports.listeners) server.serve(listener);
    this.log.info('Web UI available', { url: this.urls.external });
    return localUrl(server.scheme, this.ports.address) + this.urls.routePrefix;
  }

  @OnStop('intake', 'http server')
  async stop(): Promise<void> {
    await this.server?.close();
  }
}
