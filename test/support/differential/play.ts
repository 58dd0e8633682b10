import type { ShadowReport } from '@tocsin/api/shadow';
import { Alertmanager } from '../alertmanager';
import { Shadow } from '../shadow';
import { Started } from '../started';
import { startNotifier } from '../tocsin';
import { sleep } from '../wait-for';
import { RELOAD_EXCEPTION } from './exceptions';
import { ANCHOR_SILENCE, RELOAD_RACE_SILENCE, RELOAD_RACE_STEPS } from './peer-version';
import { type Recording, type Recordings, RecordingWebhook, type Schedule } from './recording-webhook';
import { printConfig } from './routing';
import {
  type PlannedAlert,
  type PlannedSilence,
  RESOLVE_TIMEOUT_STEPS,
  type Scenario,
  type Step,
  STEP_COUNT,
  toAlertId,
} from './scenario';

/** Tocsin accepted a request and never responded. Unlike other errors of a play, a busy machine doesn't explain this. */
export class TocsinHangsError extends Error {}

const RESPONSE_TIMEOUT_MS = 30_000;

/** A server under test, with its webhook. */
interface Player {
  readonly url: string;
  readonly webhook: RecordingWebhook;
  readonly writeConfig: (config: string) => void;
  readonly silenceIdsByKey: Map<string, string>;
  /** See `RELOAD_RACE_SILENCE`. */
  readonly hasReloadRace?: boolean;
}

/**
 * Plays the scenarios to a new Alertmanager and a new Tocsin at the same time, and returns what their webhooks received.
 *
 * Takes `STEP_COUNT` times `stepMs`. Throws if a server doesn't start, rejects a request, or doesn't respond.
 */
export async function playScenarios(
  scenarios: readonly Scenario[],
  stepMs: number,
  isOldPeer: boolean,
): Promise<Recordings> {
  const started = new Started();
  try {
    const peerWebhook = await started.add(RecordingWebhook.start(scenarios));
    const tocsinWebhook = await started.add(RecordingWebhook.start(scenarios));
    const peer = await started.add(Alertmanager.start(printConfigAt(0, scenarios, peerWebhook, stepMs)));
    const tocsin = await started.add(startNotifier({ config: printConfigAt(0, scenarios, tocsinWebhook, stepMs) }));
    const schedule = { startMs: Date.now() + stepMs, stepMs };
    const peerPlay = play({ ...toPlayer(peer, peerWebhook), hasReloadRace: isOldPeer }, scenarios, schedule);
    const tocsinPlay = play(toPlayer(tocsin, tocsinWebhook), scenarios, schedule).catch((error: unknown) => {
      const isTimeout = error instanceof Error && error.name === 'TimeoutError';
      throw isTimeout ? new TocsinHangsError(`Tocsin did not respond; it printed:\n${tocsin.process.tail()}`) : error;
    });
    const [peerRecording, tocsinRecording] = await Promise.all([peerPlay, tocsinPlay]);
    return { peer: peerRecording, tocsin: tocsinRecording };
  } finally {
    await started.stopAll();
  }
}

/** Plays the scenarios to a new Alertmanager that a shadow follows, and returns the shadow's report. */
export async function playToShadow(scenarios: readonly Scenario[], stepMs: number): Promise<ShadowReport> {
  const started = new Started();
  try {
    const webhook = await started.add(RecordingWebhook.start(scenarios));
    const peer = await started.add(Alertmanager.start(printConfigAt(0, scenarios, webhook, stepMs)));
    const shadow = await started.add(Shadow.start([peer.url]));
    await play(toPlayer(peer, webhook), scenarios, { startMs: Date.now() + stepMs, stepMs });
    return await shadow.waitForComparisons();
  } finally {
    await started.stopAll();
  }
}

function toPlayer(server: { url: string; writeConfig(config: string): void }, webhook: RecordingWebhook): Player {
  return { url: server.url, webhook, writeConfig: (config) => server.writeConfig(config), silenceIdsByKey: new Map() };
}

async function play(player: Player, scenarios: readonly Scenario[], schedule: Schedule): Promise<Recording> {
  const { webhook } = player;
  webhook.schedule = schedule;
  await createSilence(player, ANCHOR_SILENCE, -1, schedule);
  for (let atStep = 0; atStep < STEP_COUNT; atStep++) {
    const steps = scenarios.flatMap((scenario) => scenario.steps[atStep] ?? []);
    const hasReload = steps.some(({ routing }) => routing !== undefined);
    if (hasReload) player.writeConfig(printConfigAt(atStep, scenarios, webhook, schedule.stepMs));
    await sleepUntilStep(atStep, schedule);
    if (hasReload) {
      await createSilence(player, RELOAD_EXCEPTION.makeSilence(scenarios, atStep), atStep, schedule);
      await reload(player, atStep, schedule);
    } else {
      await takeSteps(player, steps, atStep, schedule);
    }
  }
  await sleepUntilStep(STEP_COUNT, schedule);
  const requests = webhook.requests.filter(({ step }) => step < STEP_COUNT);
  return { webhookUrl: webhook.url, schedule, requests };
}

async function reload(player: Player, atStep: number, schedule: Schedule): Promise<void> {
  if (player.hasReloadRace) await createSilence(player, RELOAD_RACE_SILENCE, atStep, schedule);
  await request(player, 'POST', '/-/reload');
  if (!player.hasReloadRace) return;
  await sleep(RELOAD_RACE_STEPS * schedule.stepMs);
  await expireSilence(player, RELOAD_RACE_SILENCE.key);
}

/** Takes one step of each scenario. */
async function takeSteps(player: Player, steps: readonly Step[], atStep: number, schedule: Schedule): Promise<void> {
  const alerts = steps.flatMap((step) => step.alerts ?? []).map((alert) => toPostableAlert(alert, schedule));
  if (alerts.length > 0) await request(player, 'POST', '/api/v2/alerts', alerts);
  const silenceChanges = steps.map(async ({ silence, expiredSilence }) => {
    if (silence !== undefined) await createSilence(player, silence, atStep, schedule);
    if (expiredSilence !== undefined) await expireSilence(player, expiredSilence);
  });
  await Promise.all(silenceChanges);
}

async function createSilence(player: Player, silence: PlannedSilence, atStep: number, schedule: Schedule) {
  const body = {
    matchers: silence.matchers,
    startsAt: toTimestamp(atStep, schedule),
    endsAt: toTimestamp(silence.endsAtStep, schedule),
    createdBy: 'differential test',
    comment: silence.key,
  };
  try {
    const created = (await request(player, 'POST', '/api/v2/silences', body)) as { silenceID: string };
    player.silenceIdsByKey.set(silence.key, created.silenceID);
  } catch (error) {
    // On a busy machine, a brief silence can end before the server sees it. The scenarios that differ as a result are played again.
    const isTooLate = String(error).includes('in the past') && Date.now() > Date.parse(body.endsAt);
    if (!isTooLate) throw error;
  }
}

async function expireSilence(player: Player, key: string): Promise<void> {
  await request(player, 'DELETE', `/api/v2/silence/${player.silenceIdsByKey.get(key)}`);
}

/** Returns the JSON of the response, or null if it has none. Throws unless the status is 2xx. */
async function request({ url }: Player, method: string, path: string, body?: object): Promise<unknown> {
  const response = await fetch(url + path, {
    method,
    headers: { 'content-type': 'application/json' },
    body: body === undefined ? null : JSON.stringify(body),
    signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${url}${path} returned ${response.status}: ${text}`);
  return text.startsWith('{') ? JSON.parse(text) : null;
}

function toPostableAlert(alert: PlannedAlert, schedule: Schedule): object {
  const { labels, summary, startsAtStep, endsAtStep } = alert;
  return {
    labels: { ...labels, id: toAlertId(alert) },
    annotations: { summary, runbook: 'https://example.com/runbook?a=1&b=2' },
    generatorURL: 'http://prometheus:9090/graph?g0.expr=up',
    startsAt: startsAtStep === null ? undefined : toTimestamp(startsAtStep, schedule),
    endsAt: endsAtStep === null ? undefined : toTimestamp(endsAtStep, schedule),
  };
}

function printConfigAt(atStep: number, scenarios: readonly Scenario[], webhook: RecordingWebhook, stepMs: number) {
  const routings = new Map(scenarios.map(({ id, routing, steps }) => [id, steps[atStep]?.routing ?? routing]));
  return printConfig(routings, { stepMs, resolveTimeoutMs: RESOLVE_TIMEOUT_STEPS * stepMs, webhookUrl: webhook.url });
}

function toTimestamp(step: number, { startMs, stepMs }: Schedule): string {
  return new Date(startMs + step * stepMs).toISOString();
}

async function sleepUntilStep(step: number, { startMs, stepMs }: Schedule): Promise<void> {
  // A timer can fire a millisecond early, and an alert that ends at this step must have ended.
  const marginMs = 5;
  await sleep(Math.max(0, startMs + step * stepMs + marginMs - Date.now()));
}
