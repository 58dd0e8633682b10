import { Body, Controller, Delete, Get, NotFoundException, Param, Post, Query } from '@nestjs/common';
import type * as api from '@tocsin/api/overrides';
import { quote } from '@tocsin/go/text/quote';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { streamJsonArray, streamJsonObject } from '@tocsin/http/requests/json-text';
import { BodyPipe, type Parsed, QueryPipe } from '@tocsin/http/requests/request.pipe';
import { textParameter } from '@tocsin/http/requests/request.schema';
import { describeRequester } from '@tocsin/http/requests/requester';
import { Caller, Requires } from '@tocsin/http/server/access/access.decorator';
import type { Identity } from '@tocsin/http/server/access/identity';
import type { HttpReply } from '@tocsin/http/server/http-reply';
import { badRequest } from '@tocsin/http/server/http.errors';
import { streamJsonReply } from '@tocsin/http/server/json-slices';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import * as z from 'zod';
import { newOverride } from './override.schema';
import { OverridesService } from './overrides.service';
import type { OverridePlan } from './plan-overrides';

const expiryQuery = z.object({ by: textParameter.describe('Who expires the override.') });

/** Serves the live overrides, which change who is on call without an edit of the on-call file. */
@Controller('api/tocsin/v1/overrides')
export class OverridesController {
  constructor(private readonly overrides: OverridesService) {}

  @Get()
  @Requires('viewer')
  @RouteFlags({ needsState: true })
  @Operation({ id: 'listOverrides', summary: 'Lists the live overrides that have not ended', response: 'Overrides' })
  list(): api.Overrides {
    const overrides = this.overrides.list().map((override) => {
      const { id, person, schedule, insteadOf, by, note, noEffect } = override;
      const from = formatRfc3339Millis(override.startMs);
      const until = formatRfc3339Millis(override.endMs);
      const createdAt = formatRfc3339Millis(override.createdAtMs);
      const json = { id, person, schedule, insteadOf, from, until, by, note, createdAt };
      return noEffect === null ? json : { ...json, noEffect };
    });
    return { overrides };
  }

  @Post()
  @Requires('responder', 'Adding an override')
  @RouteFlags({ needsState: true })
  @Operation({ id: 'addOverride', summary: 'Puts someone on call, or swaps two shifts', response: 'AddedOverride' })
  async add(
    @Body(new BodyPipe(newOverride)) body: Parsed<typeof newOverride>,
    @Caller() caller: Identity,
  ): Promise<HttpReply> {
    if (body.by === '' && caller.person === null) throw badRequest('by: expected who adds the override');
    const plan = await this.overrides.add({ ...body, by: describeRequester(caller, body.by) ?? body.by }, caller);
    if ('error' in plan) throw badRequest(plan.error);
    const [id = '', inReturnId] = plan.rows.map((row) => row.id);
    return streamEffect(plan, { id, ...(inReturnId !== undefined && { inReturnId }) });
  }

  @Post('preview')
  @Requires('responder', 'Previewing an override')
  @RouteFlags({ needsState: true, isReadOnly: true, rejectsOtherOrigins: true })
  @Operation({
    id: 'previewOverride',
    summary: 'Shows what an override would change, without adding it',
    isInternal: true,
    response: 'OverrideEffect',
  })
  async preview(
    @Body(new BodyPipe(newOverride)) body: Parsed<typeof newOverride>,
    @Caller() caller: Identity,
  ): Promise<HttpReply> {
    const plan = await this.overrides.preview(body, caller);
    if ('error' in plan) throw badRequest(plan.error);
    return streamEffect(plan);
  }

  @Delete(':id')
  @Requires('responder', 'Expiring an override')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'expireOverride',
    summary: 'Ends an override now',
    response: 'OverrideEffect',
    errors: { 404: 'There is no such override.' },
  })
  async expire(
    @Param('id') id: string,
    @Query(new QueryPipe(expiryQuery)) { by }: Parsed<typeof expiryQuery>,
    @Caller() caller: Identity,
  ): Promise<HttpReply> {
    const plan = await this.overrides.expire(id, describeRequester(caller, by) ?? '', caller);
    if (plan === null) throw new NotFoundException(`there is no override with the ID ${quote(id)}`);
    return streamEffect(plan);
  }
}

/** Streams an `OverrideEffect`, or with `ids` an `AddedOverride`, because it can list a year of shifts. */
function streamEffect(
  { changes, warnings }: OverridePlan,
  ids?: Pick<api.AddedOverride, 'id' | 'inReturnId'>,
): Promise<HttpReply> {
  const shifts = streamJsonArray(changes, ({ schedule, person, insteadOf, startMs, endMs }) =>
    JSON.stringify({
      schedule: schedule.name,
      person,
      insteadOf,
      from: formatRfc3339Millis(startMs),
      until: formatRfc3339Millis(endMs),
    } satisfies api.OverrideEffect['shifts'][number]),
  );
  return streamJsonReply(streamJsonObject({ ...ids, warnings }, 'shifts', shifts));
}
