import { Injectable } from '@nestjs/common';
import type { Member } from '@tocsin/api/health';
import { EvaluatorClient } from '../../evaluator-api/evaluator.client';
import type { ReportedHealth } from '../../evaluator-api/prometheus.client';
import { EVALUATOR_TIMEOUT_MS, readResponseData } from '../../evaluator-api/rule-lookup';
import { StateConnection } from '../../storage/connection/state-connection';
import type { EvaluatorFacts } from './evaluator-checks';
import { EvaluatorStatusService } from './evaluator-status.service';

const HEALTH_PATH = 'api/tocsin/v1/rules/health';

/** Short, because a standby whose machine is down delays each run of the checks. */
const STANDBY_TIMEOUT_MS = 1_500;

/** Asks the evaluator how its targets and rules are doing. */
@Injectable()
export class EvaluatorFactsService {
  constructor(
    private readonly evaluator: EvaluatorClient,
    private readonly status: EvaluatorStatusService,
    private readonly connection: StateConnection,
  ) {}

  /**
   * Returns the evaluator's report, or why there is none. Never throws. `liveCount` is the number of evaluators with a
   * recent heartbeat in Redis.
   */
  async read(liveCount: number): Promise<EvaluatorFacts> {
    const response = await this.evaluator
      .get(HEALTH_PATH, EVALUATOR_TIMEOUT_MS)
      // An evaluator in this process throws while it stops.
      .catch(() => ({ kind: 'failed', reason: 'the evaluator is stopping' }) as const);
    const parsed = readResponseData<ReportedHealth>(response);
    if (parsed.kind === 'data') {
      const standbys = parsed.data.member === undefined ? [] : await this.readStandbys(liveCount);
      return { kind: 'reported', health: parsed.data, standbys };
    }
    if (parsed.kind === 'no evaluator' && liveCount > 0) return { kind: 'running' };
    const since = this.status.unavailableSince;
    if (since !== undefined) return { kind: 'unavailable', since };
    if (parsed.kind === 'failed') return { kind: 'no response', reason: parsed.reason };
    const isExpected = (await this.connection.evaluatorHeartbeatMs()) !== null;
    return isExpected
      ? { kind: 'no response', reason: 'Redis has no recent heartbeat of an evaluator' }
      : { kind: 'none' };
  }

  /** Asks the other evaluators for their setups, if some have no heartbeat. Leaves out those that don't respond. */
  private async readStandbys(liveCount: number): Promise<Member[]> {
    const standbys = this.evaluator.listStandbys();
    if (liveCount > standbys.length) return [];
    const responses = await Promise.all(standbys.map((standby) => standby.get(HEALTH_PATH, STANDBY_TIMEOUT_MS)));
    return responses.flatMap((response) => {
      const parsed = readResponseData<ReportedHealth>(response);
      return parsed.kind === 'data' ? (parsed.data.member ?? []) : [];
    });
  }
}
