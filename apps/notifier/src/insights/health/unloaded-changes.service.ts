import { Injectable } from '@nestjs/common';
import type { ConfigState, UnloadedChange } from '@tocsin/api/reloads';
import { Clock, resultWithin } from '@tocsin/common/time/clock';
import { FileSnapshot } from '@tocsin/config/file-snapshot.loader';
import { LastReload } from '@tocsin/config/last-reload.service';
import { EvaluatorClient, loadData } from '../../evaluator-api/evaluator.client';
import { EVALUATOR_TIMEOUT_MS } from '../../evaluator-api/rule-lookup';

const MAX_CHANGES = 100;

/** Finds the files of this notifier and of its evaluator that someone changed without reloading them. */
@Injectable()
export class UnloadedChangesService {
  constructor(
    private readonly files: FileSnapshot,
    private readonly lastReload: LastReload,
    private readonly evaluator: EvaluatorClient,
    private readonly clock: Clock,
  ) {}

  /** Leaves out the files of a server that doesn't report them in time. Never throws. */
  async list(): Promise<UnloadedChange[]> {
    const ofEvaluator = loadData<ConfigState>(this.evaluator, 'api/tocsin/v1/rules/files');
    const readings = [this.readNotifier(), ofEvaluator].map((reading) => reading.catch(() => null));
    const states = await Promise.all(readings.map((one) => resultWithin(this.clock, EVALUATOR_TIMEOUT_MS, one)));
    return states.flatMap((state) => (state ? listUntried(state) : [])).slice(0, MAX_CHANGES);
  }

  private async readNotifier(): Promise<ConfigState> {
    return { ...this.lastReload.status, changes: await this.files.listChanges() };
  }
}

/** Leaves out the changes that a reload has rejected, because the failed reload is reported already. */
function listUntried({ changes, failure }: ConfigState): readonly UnloadedChange[] {
  return failure === undefined ? changes : changes.filter(({ at }) => at !== undefined && at > failure.at);
}
