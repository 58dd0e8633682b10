import { Controller, Delete, Get, Post, Req, Res } from '@nestjs/common';
import type * as api from '@tocsin/api/status';
import { LifecycleService } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { compareBytes } from '@tocsin/go/text/strings';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { pathOf, sendJson } from '@tocsin/http/server/error.filter';
import { getClientAddress, readJsonValue } from '@tocsin/http/server/rejected-request';
import { MIB, RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import { Platform } from '@tocsin/state/instance/platform';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { StateConnection } from '../cluster/state-connection';
import { RejectedAlertsService } from '../ingest/rejected-alerts.service';
import { findLabelSets } from '../ingest/rejected-requests';
import { ActiveConfig } from '../pipeline/active-config';
import { toAlertmanagerVersion } from '../pipeline/alertmanager-version';
import document from './openapi.json';

/** Serves the notifier's status and the OpenAPI document of API v2. */
@Controller('api/v2')
export class StatusController {
  constructor(
    private readonly active: ActiveConfig,
    private readonly connection: StateConnection,
    private readonly platform: Platform,
    private readonly lifecycle: LifecycleService,
  ) {}

  /** Fields are sorted by name, as Alertmanager sends them. */
  @Get('status')
  status(@Res() reply: FastifyReply): void {
    const { branch, buildDate, buildUser, runtime, revision, version } = this.platform.build;
    sendJson(reply, {
      cluster: clusterJson(this.connection.instances()),
      config: { original: this.active.config.original() },
      uptime: formatRfc3339Millis(this.lifecycle.startedAtMs),
      versionInfo: {
        branch,
        buildDate,
        buildUser,
        goVersion: runtime,
        revision,
        version: toAlertmanagerVersion(version),
      },
    } satisfies api.Status);
  }

  /** Serves the OpenAPI document. Alertmanager has the same document, but doesn't serve it. */
  @Get('openapi.json')
  openApi(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    const serverUrl = pathOf(request).replace(/\/openapi\.json\/?$/, '');
    const info = { ...document.info, version: this.platform.build.version };
    sendJson(reply, { ...document, info, servers: [{ url: serverUrl }] });
  }
}

/** Builds the `cluster` member of the status, with all live notifiers as peers. `instances` is null during startup. */
function clusterJson(instances: InstanceRegistry | null): api.Status['cluster'] {
  if (instances === null) return { peers: [], status: 'disabled' };
  const peers = instances.live().map(({ name, address }) => ({ address, name }));
  peers.sort((a, b) => compareBytes(a.name, b.name));
  return { name: instances.self.name, peers, status: 'ready' };
}

/** Source: Alertmanager, `api/v1_deprecation_router.go`. */
const REMOVED = {
  status: 'deprecated',
  error:
    'The Alertmanager v1 API was deprecated in version 0.16.0 and is removed as of version 0.27.0' +
    ' - please use the equivalent route in the v2 API',
};

/** `/api/v1`, which Alertmanager has removed. Old clients get an error that names the new API. */
@Controller('api/v1')
export class V1RemovedController {
  constructor(
    private readonly rejectedAlerts: RejectedAlertsService,
    private readonly log: Log,
  ) {}

  @Get(['status', 'receivers', 'alerts', 'silences', 'silence/:sid'])
  get(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.answer(request, reply);
  }

  @Post('alerts')
  // The response is always 410, but the body names the alerts that are lost.
  @RouteFlags({ maxBodyBytes: 4 * MIB })
  postAlerts(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.rejectedAlerts.report({
      sender: getClientAddress(request.raw),
      status: 410,
      reason: '/api/v1/alerts was removed; send alerts to /api/v2/alerts',
      labelSets: findLabelSets(readJsonValue(request.body)),
    });
    sendJson(reply, REMOVED, 410);
  }

  @Post('silences')
  post(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.answer(request, reply);
  }

  @Delete('silence/:sid')
  delete(@Req() request: FastifyRequest, @Res() reply: FastifyReply): void {
    this.answer(request, reply);
  }

  private answer({ method, url }: FastifyRequest, reply: FastifyReply): void {
    this.log.warn('Request to the removed v1 API', { method, path: url });
    sendJson(reply, REMOVED, 410);
  }
}
