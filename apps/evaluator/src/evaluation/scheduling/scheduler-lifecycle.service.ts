import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { OutageMode } from '../../cluster/outage-mode';
import { RuleGroupsService } from '../system-alerts/rule-groups.service';
import { GroupSchedulerService } from './group-scheduler.service';

/** Starts and stops the scheduler, and wakes it when the evaluator enters or leaves outage mode. */
@Injectable()
export class SchedulerLifecycleService {
  constructor(
    private readonly scheduler: GroupSchedulerService,
    private readonly groups: RuleGroupsService,
    private readonly outage: OutageMode,
  ) {}

  @OnStart('workers')
  async start(): Promise<void> {
    this.outage.onSwitch(() => this.scheduler.wake());
    await this.scheduler.apply(this.groups.listEvaluated());
  }

  @OnStop('workers', 'evaluations')
  stop(): Promise<void> {
    return this.scheduler.stop();
  }
}
