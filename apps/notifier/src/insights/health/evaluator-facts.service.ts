import { Injectable } from '@nestjs/common';
import { EvaluatorClient } from '../../evaluator-api/evaluator.client';
import type { ReportedHealth } from '../../evaluator-api/prometheus.client';
import { EVALUATOR_TIMEOUT_MS, readResponseData } from '../../evaluator-api/rule-lookup';
import { StateConnection } from '../../storage/connection/state-connection';
import type { EvaluatorFacts } from './evaluator-checks';
import { EvaluatorStatusService } from './evaluator-status.service';

/** Asks the evaluator how its targets and rules are doing. */
@Injectable()
export class EvaluatorFactsService {
  constructor(
    private readonly evaluator: EvaluatorClient,
    private readonly status: EvaluatorStatusService,
    private readonly connection: StateConnection,
  ) {}

  /**
   * Returns the evaluator's report, or why there is none. Never throws. `hasLiveEvaluator` says whether Redis has a
   * recent heartbeat of any evaluator.
   */
  async read(hasLiveEvaluator: boolean): Promise<EvaluatorFacts> {
    const response = await this.evaluator
      .get('api/tocsin/v1/rules/health', EVALUATOR_TIMEOUT_MS)
      // An evaluator in this process throws while it stops.
      .catch(() => ({ kind: 'failed', reason: 'the evaluator is stopping' }) as const);
    const parsed = readResponseData<ReportedHealth>(response);
    if (parsed.kind === 'data') return { kind: 'reported', health: parsed.data };
    if (parsed.kind === 'no evaluator' && hasLiveEvaluator) return { kind: 'running' };
    const since = this.status.unavailableSince;
    if (since !== undefined) return { kind: 'unavailable', since };
    if (parsed.kind === 'failed') return { kind: 'no response', reason: parsed.reason };
    const isExpected = (await this.connection.evaluatorHeartbeatMs()) !== null;
    return isExpected
      ? { kind: 'no response', reason: 'Redis has no recent heartbeat of an evaluator' }
      : { kind: 'none' };
  }
}
