import { isDeepStrictEqual } from 'node:util';
import { formatInputErrors } from '@tocsin/common/errors/input-errors';
import { serveTasks } from '@tocsin/common/worker/serve.worker';
import { type Result, toFailure } from '@tocsin/go/failure';
import type { MatcherMode } from '@tocsin/labels/matchers/parse-matchers';
import { NotificationFacts } from '../../receivers/templates/notification-facts';
import { buildTemplates, type TemplateFile, withHandlebars } from '../../receivers/templates/open-templates.loader';
import type { Rendered, TemplateLanguage, TemplateLibrary } from '../../receivers/templates/templates';
import type { Notification } from '../../receivers/integration';
import { toSimulationJson } from './simulation-json';
import { parseScenario } from './simulation/scenario.schema';
import { prepareConfig } from './simulation/simulated-config.loader';
import { SimulatedNotifier } from './simulation/simulated-notifier.task';
import { MAX_WORK } from './simulation/simulation';

/** The input for a simulation that runs in the worker thread. */
interface SimulationTask {
  /** The request body as JSON text. */
  readonly request: string;
  readonly nowMs: number;
  /** The text of the running configuration, for requests without one. */
  readonly running: string;
  readonly matcherMode: MatcherMode;
}

/** A template and its input as plain data, so that it can be passed to a worker thread. */
export interface TemplatePreview {
  readonly template: string;
  readonly language: TemplateLanguage;
  readonly type: 'text' | 'html';
  readonly receiver: string;
  readonly externalUrl: string;
  readonly notification: Notification;
}

/** The input for rendering a template preview in the worker thread. */
interface RenderTask {
  /** The template files of the running configuration. */
  readonly templateFiles: readonly TemplateFile[];
  readonly preview: TemplatePreview;
}

/** The API response as JSON text, or why the simulation was rejected. */
export type SimulationResponse = Result<{ json: string }>;

const tasks = { simulate, render };

/** The functions that the worker thread offers: running a simulation and rendering a template preview. */
export type PreviewTasks = typeof tasks;

serveTasks(tasks);

async function simulate({ request, nowMs, running, matcherMode }: SimulationTask): Promise<SimulationResponse> {
  const parsed = parseScenario(JSON.parse(request), nowMs);
  if (!parsed.ok) return toFailure(formatInputErrors(parsed.errors));
  const read = await prepareConfig(parsed.config ?? running, matcherMode);
  if (!read.ok) return read;
  const simulation = await new SimulatedNotifier(read.config, parsed.scenario).runWithin(MAX_WORK);
  if (simulation !== null) return { ok: true, json: JSON.stringify(toSimulationJson(simulation)) };
  return toFailure('too many flushes: use a shorter duration or fewer alerts');
}

/** Caches the last preview's templates, because users tend to try several previews with the same configuration. */
let last: { readonly files: readonly TemplateFile[]; readonly library: TemplateLibrary } | null = null;

async function render({ templateFiles: files, preview }: RenderTask): Promise<Rendered> {
  if (last === null || !isDeepStrictEqual(last.files, files)) {
    const built = await buildTemplates(files, false);
    // This is a bug, because the running configuration has already been validated.
    if (!built.ok) throw new Error(built.errors.map(({ message }) => message).join('\n'));
    last = { files, library: built.templates };
  }
  const { template, language, type, receiver, externalUrl, notification } = preview;
  // Handlebars is only loaded at the start if a receiver uses it.
  const templates = language === 'go' ? last.library : await withHandlebars(last.library);
  return templates[language].once(new NotificationFacts(notification, receiver, externalUrl))[type](template);
}
