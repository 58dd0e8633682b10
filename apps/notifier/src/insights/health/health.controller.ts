import { Controller, Delete, Get, NotFoundException, Param } from '@nestjs/common';
import type { Health } from '@tocsin/api/health';
import { Caller, Requires } from '@tocsin/http/server/access/access.decorator';
import type { Identity } from '@tocsin/http/server/access/identity';
import { Operation } from '@tocsin/http/server/operation.decorator';
import { RouteFlags } from '@tocsin/http/server/route-flags.controller';
import { SendersService } from '../../ingest/senders/senders.service';
import { HealthService } from './health.service';
import { UnloadedChangesService } from './unloaded-changes.service';

/** Serves the checks that show whether monitoring works. */
@Controller('api/tocsin/v1')
export class HealthController {
  constructor(
    private readonly health: HealthService,
    private readonly changes: UnloadedChangesService,
    private readonly senders: SendersService,
  ) {}

  @Get('health')
  @Requires('viewer')
  @Operation({
    id: 'getHealth',
    summary: 'Checks the targets, rules, senders, configuration, and notifications',
    response: 'Health',
  })
  async check(): Promise<Health> {
    const [health, unloadedChanges] = await Promise.all([this.health.check(), this.changes.list()]);
    return unloadedChanges.length === 0 ? health : { ...health, unloadedChanges };
  }

  @Delete('senders/:name')
  @Requires('admin', 'Forgetting a sender')
  @RouteFlags({ needsState: true })
  @Operation({
    id: 'forgetSender',
    summary: 'Stops expecting alerts from a sender, until it sends again',
    errors: { 404: 'There is no such sender.' },
  })
  async forgetSender(@Caller() caller: Identity, @Param('name') name: string): Promise<void> {
    const wasKnown = await this.senders.forget(name, caller);
    if (!wasKnown) throw new NotFoundException('there is no sender with this name');
  }
}
