import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log, createLoggedAttempt } from '@tocsin/common/log/log';
import { Clock, type Timer } from '@tocsin/common/time/clock';
import { createEmptyGroup } from '../../rules/rule-group';
import { EvaluationQueue } from '../../state/evaluation-queue';
import { EVALUATION_PARTITION } from '../../state/evaluation-queue-names';
import { GroupStatesService } from '../../state/group-states.service';
import { RuleGroupsService } from '../system-alerts/rule-groups.service';
import { GroupSchedulerService } from './group-scheduler.service';

const SEARCH_INTERVAL_MS = 5 * 60_000;

/** Assumed interval of a group without stored state, ms. */
const DEFAULT_INTERVAL_MS = 60_000;

/** Finds leftover rule groups that no evaluator has anymore, such as those deleted while no evaluator was running. */
@Injectable()
export class AbandonedGroupsService {
  private timer: Timer | null = null;
  private readonly attempt;

  constructor(
    private readonly dueQueue: EvaluationQueue,
    private readonly states: GroupStatesService,
    private readonly scheduler: GroupSchedulerService,
    private readonly groups: RuleGroupsService,
    private readonly clock: Clock,
    log: Log,
  ) {
    this.attempt = createLoggedAttempt(
      log,
      'Search for abandoned rule groups failed',
      'Search for abandoned rule groups works again',
    );
  }

  /** Searches now and at intervals. */
  @OnStart('intake')
  start(): void {
    this.timer = this.clock.setTimer(SEARCH_INTERVAL_MS, () => this.start());
    void this.attempt(() => this.search());
  }

  @OnStop('workers', 'abandoned groups')
  stop(): void {
    this.timer?.cancel();
  }

  private async search(): Promise<void> {
    const members = await this.dueQueue.members(EVALUATION_PARTITION);
    const configured = new Set(this.groups.list().map(({ id }) => id));
    const ids = members.filter((id) => !configured.has(id));
    const latest = await this.states.latest(ids);
    this.scheduler.cleanUpAbandoned(
      ids.map((id, at) => {
        const { place, intervalMs = DEFAULT_INTERVAL_MS } = latest[at]?.summary ?? {};
        return createEmptyGroup({ id, intervalMs, file: place?.file ?? '', name: place?.name ?? id });
      }),
    );
  }
}
