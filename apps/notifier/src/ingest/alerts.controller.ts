import { Body, Controller, Get, Inject, Post, Query as QueryOf, Req, Res } from '@nestjs/common';
import { runInSlices } from '@tocsin/common/time/slices';
import { sendJson } from '@tocsin/http/server/error.filter';
import type { JsonBody } from '@tocsin/http/server/json-body';
import { sendJsonPieces } from '@tocsin/http/server/json-slices.sender';
import { getClientAddress } from '@tocsin/http/server/rejected-request';
import { MIB, RouteFlags } from '@tocsin/http/server/route-flags.controller';
import type { Labels } from '@tocsin/labels/label-set';
import { CONSUMER_HEADER, NO_CONSUMER } from '@tocsin/state/queue/alerts.queue';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { type GroupWithAlerts, queryAlerts, queryGroups, queryReceivers } from '../alert-queries/alert-queries';
import { parseReceiverMatchers } from '../alert-queries/alert-query.schema';
import { alertsJson, groupsJson, receiversJson } from '../alert-queries/alerts-json';
import { answerQuery, API_PARTS, type ApiParts } from '../api/api-parts';
import { groupMembers } from '../pipeline/groups';
import { haveTemplates } from '../receivers/templates/render-route-labels';
import type { Query } from '../requests/query.schema';
import { labelNameMode } from '../routing/matchers.schema';
import { type InvalidAlert, parsePostedAlerts } from './alerts.schema';

/** Maximum number of errors in a response. */
const MAX_ERRORS = 1_000;

/** Alerts, their groups and their receivers. */
@Controller('api/v2')
export class AlertsController {
  constructor(@Inject(API_PARTS) private readonly parts: ApiParts) {}

  @Get('alerts')
  get(@QueryOf() query: Query, @Res() reply: FastifyReply): Promise<void> {
    return sendJsonPieces(reply, alertsJson(answerQuery(queryAlerts, query, this.parts)));
  }

  @Post('alerts')
  // Alertmanager has no limit. This one only prevents a single request from crashing the process.
  @RouteFlags({ maxBodyBytes: 128 * MIB })
  async post(
    @Body() body: JsonBody | undefined,
    @Req() request: FastifyRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const { clock, active, metrics, ingest } = this.parts;
    this.nameQueueConsumer(reply);
    const nowMs = clock.nowMs();
    const reading = parsePostedAlerts(body ?? undefined, {
      nowMs,
      resolveTimeoutMs: active.config.resolveTimeoutMs,
      labelNames: labelNameMode(this.parts),
    });
    const { alerts, invalid, received } = await runInSlices(reading);
    metrics.alertsReceived('v2', received);
    metrics.alertsInvalid('v2', invalid.length);
    const sender = getClientAddress(request.raw);
    await ingest.ingest(alerts, nowMs, sender);
    if (invalid.length > 0) return this.rejectInvalid(invalid.slice(0, MAX_ERRORS), sender, reply);
    void reply.status(200).send();
  }

  /** Responds without throwing, because an error would be reported as a rejection of all alerts in the request. */
  private rejectInvalid(invalid: readonly InvalidAlert[], sender: string, reply: FastifyReply): void {
    for (const [reason, alerts] of Map.groupBy(invalid, (alert) => alert.reason)) {
      const labelSets = alerts.flatMap(({ labels }) => (labels === null ? [] : [labels]));
      this.parts.rejectedAlerts.report({ sender, status: 400, reason, labelSets });
    }
    sendJson(reply, invalid.map(({ reason }) => reason).join('\n'), 400);
  }

  @Get('alerts/groups')
  groups(@QueryOf() query: Query, @Res() reply: FastifyReply): Promise<void> {
    const { alerts, active, routeLabelsOf, clock } = this.parts;
    const nowMs = clock.nowMs();
    const labelsOf = ({ group }: GroupWithAlerts): Labels => {
      const { labels } = group.route;
      if (!haveTemplates(labels)) return labels;
      return routeLabelsOf(group, groupMembers(active.groups, alerts, group.id), nowMs);
    };
    return sendJsonPieces(reply, groupsJson(answerQuery(queryGroups, query, this.parts), labelsOf));
  }

  /** All receivers of the configuration, also those that no route uses. */
  @Get('receivers')
  receivers(@QueryOf() query: Query, @Res() reply: FastifyReply): Promise<void> {
    const matchers = parseReceiverMatchers(query, this.parts);
    return sendJsonPieces(reply, receiversJson(queryReceivers(this.parts.active.config.receivers, matchers)));
  }

  /** Tells an evaluator whether this notifier gets its alerts through the queue. See `CONSUMER_HEADER`. */
  private nameQueueConsumer(reply: FastifyReply): void {
    const state = this.parts.state();
    if (state === null) return;
    const name = this.parts.instances()?.self.name;
    const isConsuming = name !== undefined && state.phase === 'shared' && state.isAvailable;
    void reply.header(CONSUMER_HEADER, isConsuming ? encodeURIComponent(name) : NO_CONSUMER);
  }
}
