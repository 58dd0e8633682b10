import { Controller, Get, Query } from '@nestjs/common';
import type { Insights, Report } from '@tocsin/api/report';
import { Clock } from '@tocsin/common/time/clock';
import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { DAY_MS } from '@tocsin/common/time/units';
import { parseRfc3339 } from '@tocsin/go/time/rfc3339';
import { LOCAL, loadZone } from '@tocsin/go/time/zone';
import { type Parsed, QueryPipe } from '@tocsin/http/requests/request.pipe';
import { matchersParameter, parameter } from '@tocsin/http/requests/request.schema';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { EndedSignal } from '@tocsin/http/server/ended-signal.decorator';
import { badRequest } from '@tocsin/http/server/http.errors';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import { compileQueryMatchers } from '@tocsin/labels/matchers/matcher';
import * as z from 'zod';
import type { ReportQuery } from './build-report';
import { ReportService } from './report.service';

const DEFAULT_PERIOD_MS = 28 * DAY_MS;

/** An RFC 3339 time or a duration before now, as a function from the current time to epoch ms. */
const pastTimeParameter = parameter('a time such as 2026-01-31T12:00:00Z, or a duration such as 7d', (text) => {
  const ago = parsePrometheusDuration(text);
  if (ago.ok) return (nowMs: number) => nowMs - ago.ms;
  const at = parseRfc3339(text);
  return at.ok && text !== '' ? (_nowMs: number) => at.ms : null;
});

const reportQuery = z.strictObject({
  from: pastTimeParameter.describe(
    'Start of the period: RFC 3339, or a duration before now. Default: 28 days before `to`.',
  ),
  to: pastTimeParameter.describe('End of the period, in the same format. Default: now.'),
  location: parameter('a time zone such as Europe/Berlin', (text) => {
    const loaded = loadZone(text);
    return loaded.ok ? loaded.zone : null;
  }).describe("The time zone of the night, such as `Europe/Berlin`. Default: the notifier's."),
  filter: matchersParameter.describe('Only alerts with these matchers, such as `{team="db"}`.'),
});

/** `GET /api/tocsin/v1/report`: who was paged how often, and by which alerts. */
@Controller('api/tocsin/v1/report')
export class ReportController {
  constructor(
    private readonly reports: ReportService,
    private readonly clock: Clock,
  ) {}

  @Get()
  @Requires('viewer')
  @RouteFlags({ hasOwnLimit: true })
  @Operation({
    id: 'getReport',
    summary: 'Counts the pages of a period by person and by alert, and suggests changes to noisy rules',
    response: 'Report',
  })
  async get(
    @Query(new QueryPipe(reportQuery)) query: Parsed<typeof reportQuery>,
    @EndedSignal() signal: AbortSignal,
  ): Promise<Report> {
    const { report } = await this.reports.build(toReportQuery(query, this.clock.nowMs()), signal);
    return report;
  }

  @Get('insights')
  @Requires('viewer')
  @RouteFlags({ hasOwnLimit: true })
  @Operation({
    id: 'getInsights',
    summary: 'Returns the report with the pages of each night, and the replay of one suggestion',
    isInternal: true,
    response: 'Insights',
  })
  async insights(
    @Query(new QueryPipe(reportQuery)) query: Parsed<typeof reportQuery>,
    @EndedSignal() signal: AbortSignal,
  ): Promise<Insights> {
    const { report, ...details } = await this.reports.build(toReportQuery(query, this.clock.nowMs()), signal);
    return { ...report, ...details };
  }
}

function toReportQuery({ from, to, location, filter }: Parsed<typeof reportQuery>, nowMs: number): ReportQuery {
  const toMs = Math.min(to?.(nowMs) ?? nowMs, nowMs);
  const fromMs = from?.(nowMs) ?? toMs - DEFAULT_PERIOD_MS;
  if (fromMs >= toMs) throw badRequest('parameter from: must be before to, and in the past');
  return { fromMs, toMs, zone: location ?? LOCAL, matchers: compileQueryMatchers(filter ?? []) };
}
