import { Injectable } from '@nestjs/common';
import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { type TaskResult, WorkerThread } from '@tocsin/common/worker/worker-thread';
import { MatcherParsing } from '@tocsin/http/requests/query.schema';
import { badRequest, ProblemError } from '@tocsin/http/server/http.errors';
import { ActiveConfig } from '../../config/active-config';
import type { Rendered } from '../../receivers/templates/templates';
import type { PreviewTasks, SimulationResponse, TemplatePreview } from './preview.worker';

/** Longer than any simulation or template needs within its own limits, even on a busy machine. */
const DEADLINE_MS = 20_000;

/** Runs simulations and renders templates of API clients in another thread, so that they cannot delay notifications. */
@Injectable()
export class PreviewClient {
  private readonly worker = new WorkerThread<PreviewTasks>('notifier-preview', { deadlineMs: DEADLINE_MS });

  constructor(
    private readonly active: ActiveConfig,
    private readonly parsing: MatcherParsing,
  ) {}

  /**
   * Runs a simulation. The worker thread also validates `body`, because its regular expressions can be slow to compile.
   */
  async simulate(body: unknown, nowMs: number): Promise<SimulationResponse> {
    const { matcherMode } = this.parsing;
    const request = serializeBody(body);
    const running = await this.active.config.printed();
    return unwrapResult(await this.worker.run('simulate', { request, nowMs, running, matcherMode }), 'simulation');
  }

  /** Renders a template, which can call the templates of the running configuration. */
  async render(preview: TemplatePreview): Promise<Rendered> {
    const { templateFiles } = this.active.config;
    return unwrapResult(await this.worker.run('render', { templateFiles, preview }), 'template');
  }

  @OnStop('intake', 'simulations and templates')
  close(): Promise<void> {
    return this.worker.close();
  }
}

function serializeBody(body: unknown): string {
  try {
    return JSON.stringify(body);
  } catch {
    throw badRequest('the body is nested too deeply');
  }
}

/** Throws a `ProblemError` if there is no result. */
function unwrapResult<Value>(result: TaskResult<Value>, what: string): Value {
  switch (result.kind) {
    case 'done':
      return result.value;
    case 'busy':
      throw new ProblemError({
        kind: 'unavailable',
        message: 'too many simulations and template previews are waiting: try again later',
      });
    case 'stopped':
      throw badRequest(`the ${what} was stopped: it ${result.reason}`);
  }
}
