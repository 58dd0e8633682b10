import { Controller, Get, Query } from '@nestjs/common';
import type { AuditEntries } from '@tocsin/api/access';
import { type Parsed, QueryPipe } from '@tocsin/http/requests/request.pipe';
import { countParameter, textParameter, timeParameter } from '@tocsin/http/requests/request.schema';
import { Requires } from '@tocsin/http/server/access/access.decorator';
import { EndedSignal } from '@tocsin/http/server/ended-signal.decorator';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import * as z from 'zod';
import { AuditService } from './audit.service';

const MAX_ENTRIES = 1_000;

/** A form sends an empty value for a field that wasn't filled in. */
const optionalTime = z
  .preprocess((value) => (value === '' ? undefined : value), timeParameter)
  .meta({ format: 'date-time' });

const auditQuery = z.strictObject({
  login: textParameter.describe('Only the changes of this login.'),
  from: optionalTime.describe('Start of the period, RFC 3339.'),
  to: optionalTime.describe('End of the period, RFC 3339.'),
  limit: countParameter(MAX_ENTRIES, MAX_ENTRIES).describe('The maximum number of entries.'),
});

/** `GET /api/tocsin/v1/audit`: who changed what. */
@Controller('api/tocsin/v1/audit')
export class AuditController {
  constructor(private readonly audit: AuditService) {}

  @Get()
  @Requires('admin', 'Reading the audit log')
  @RouteFlags({ hasOwnLimit: true })
  @Operation({ id: 'listAuditEntries', summary: 'Lists who changed what, newest first', response: 'AuditEntries' })
  list(
    @Query(new QueryPipe(auditQuery)) query: Parsed<typeof auditQuery>,
    @EndedSignal() signal: AbortSignal,
  ): Promise<AuditEntries> {
    const { login, from, to, limit } = query;
    return this.audit.list({ login: login || null, fromMs: from, toMs: to, limit }, signal);
  }
}
