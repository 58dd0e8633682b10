import { expect } from 'vitest';
import { type Crash } from './downtime';
import { type FakeQueryApi } from './fake-query-api';
import { type Random } from './random';
import { type WebhookSink } from './webhook-sink';
import { sleep, waitFor } from './wait-for';

/** Number of evaluations from the first with a result to the one in which the alert fires. */
const EVALUATIONS_TO_FIRE = 9;
const INTERVAL_MS = 1_000;

/** A rule that fires after eight seconds; evaluated every second. */
export const FOR_RULES = `
groups:
  - name: slow
    interval: 1s
    rules:
      - alert: Slow
        expr: slow > 0
        for: ${EVALUATIONS_TO_FIRE - 1}s
        labels: { group: slow }
`;

export interface EvaluatorUnderCrash {
  sink: WebhookSink;
  datasource: FakeQueryApi;
  random: Random;
  /** Kills the evaluator and starts it again. */
  crash: () => Promise<void>;
}

/** Crashes twice within `for`, the second time so late that a restart of `for` would be noticed. It counts evaluations
 *  instead of seconds, because the duration of a restart does not count towards `for`. */
export async function expectForIsKept({ sink, datasource, random, crash }: EvaluatorUnderCrash): Promise<void> {
  datasource.setResults(() => [{ labels: { __name__: 'slow' }, value: 1 }]);
  const crashes: Crash[] = [];
  for (const count of [3, 7]) {
    await waitFor(`${count} evaluations`, () => listEvaluationTimes(datasource).length >= count);
    await sleep(random.integer(0, 900));
    const killedAtMs = Date.now();
    await crash();
    crashes.push({ killedAtMs, readyAtMs: Date.now() });
  }
  const alert = await waitFor('the alert to fire', () => sink.accepted[0]?.body.alerts[0]);
  const times = listEvaluationTimes(datasource).filter((timeMs) => timeMs <= Date.parse(alert.startsAt));
  // The evaluations that a busy evaluator skips while it is running count, too.
  const count = times.reduce((sum, timeMs, at) => {
    const beforeMs = times[at - 1] ?? timeMs - INTERVAL_MS;
    const wasDown = crashes.some(({ killedAtMs, readyAtMs }) => killedAtMs < timeMs && readyAtMs > beforeMs);
    return sum + (wasDown ? 1 : (timeMs - beforeMs) / INTERVAL_MS);
  }, 0);
  const sinceCrashes = times.filter((timeMs) => crashes.every(({ readyAtMs }) => timeMs > readyAtMs));
  expect(count, 'evaluations until it fired: fewer than `for` needs').toBeGreaterThanOrEqual(EVALUATIONS_TO_FIRE - 1);
  expect(sinceCrashes.length, 'evaluations after the last crash: `for` started over').toBeLessThan(
    EVALUATIONS_TO_FIRE - 1,
  );
}

function listEvaluationTimes({ seen }: FakeQueryApi): number[] {
  const times = seen.filter(({ expr }) => expr === 'slow > 0').map(({ evaluationTimeMs }) => evaluationTimeMs);
  return [...new Set(times)].sort((a, b) => a - b);
}

/** Crashes just after the evaluation in which the alert resolves. The resolved notification must not be lost. */
export async function expectResolvedIsSent({ sink, datasource, random, crash }: EvaluatorUnderCrash): Promise<void> {
  const before = datasource.seen.length;
  datasource.setResults(() => []);
  await waitFor('an evaluation without a result', () => datasource.seen.length > before, { everyMs: 1 });
  await sleep(random.integer(0, 30));
  await crash();
  await waitFor('the resolved notification', () => sink.accepted.some(({ body }) => body.status === 'resolved'));
}
