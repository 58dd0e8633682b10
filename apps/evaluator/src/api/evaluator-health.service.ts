import { Injectable } from '@nestjs/common';
import type { EvaluatorHealth } from '@tocsin/api/health';
import { Clock } from '@tocsin/common/time/clock';
import { LastReload } from '@tocsin/config/last-reload.service';
import { Instance } from '@tocsin/state/instance/instance-registry';
import { toMember } from '@tocsin/state/instance/member-report';
import { OutageMode } from '../cluster/outage-mode';
import { ConfigOptions } from '../config/config.loader';
import { ActiveFiles } from '../config/evaluator-files.loader';
import { DatasourceService } from '../datasource/datasource.service';
import { GroupStatesService } from '../state/group-states.service';
import { listEvaluatorFiles, summarizeRules } from './rules-health';
import { EvaluatorSetupService } from './setup/evaluator-setup.service';

/** Collects the facts from which a notifier computes its health checks of targets, rules, and configuration. */
@Injectable()
export class EvaluatorHealthService {
  /** When each group was first checked, by ID. A group that was just loaded isn't overdue. */
  private firstSeenMsByGroup = new Map<string, number>();

  constructor(
    private readonly options: ConfigOptions,
    private readonly self: Instance,
    private readonly active: ActiveFiles,
    private readonly lastReload: LastReload,
    private readonly states: GroupStatesService,
    private readonly datasource: DatasourceService,
    private readonly setup: EvaluatorSetupService,
    private readonly outage: OutageMode,
    private readonly clock: Clock,
  ) {}

  /** Throws if the states of the rules can't be read. */
  async read(): Promise<EvaluatorHealth> {
    const { groups, files } = this.active;
    const [latest, targets] = await Promise.all([
      this.states.latest(groups.map(({ id }) => id)),
      this.datasource.metricsStore?.summarizeTargets() ?? null,
      this.setup.update(),
    ]);
    const nowMs = this.clock.nowMs();
    const known = groups.map((group, at) => {
      return { group, latest: latest[at] ?? null, sinceMs: this.firstSeenMsByGroup.get(group.id) ?? nowMs };
    });
    this.firstSeenMsByGroup = new Map(known.map(({ group, sinceMs }) => [group.id, sinceMs]));
    // Until outage mode begins, evaluations wait for Redis, and `latest` can come from a copy that is a minute old.
    const isWaitingForRedis = !this.outage.isAvailable && !this.outage.isInOutageMode;
    const judged = isWaitingForRedis ? known.map((one) => ({ ...one, sinceMs: nowMs })) : known;
    return {
      member: toMember(this.self, 'evaluator'),
      rules: summarizeRules(judged, nowMs),
      targets,
      files: listEvaluatorFiles(this.options.configFile, files.groups, this.lastReload.status),
    };
  }
}
