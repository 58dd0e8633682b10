import { expect } from 'vitest';
import { type FakeQueryApi } from './fake-query-api';
import { type Random } from './random';
import { type WebhookSink } from './webhook-sink';
import { sleep, waitFor } from './wait-for';

/** Number of evaluations from the first with a result to the one in which the alert fires. */
const EVALUATIONS_TO_FIRE = 9;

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
  let countBefore = 0;
  for (const count of [3, 7]) {
    await waitFor(`${count} evaluations`, () => countEvaluations(datasource) >= count, { limitMs: 30_000 });
    await sleep(random.integer(0, 900));
    await crash();
    countBefore = countEvaluations(datasource);
  }
  await waitFor('the alert to fire', () => sink.accepted.length > 0, { limitMs: 30_000 });
  const count = countEvaluations(datasource);
  expect(count, 'evaluations until it fired: fewer than `for` needs').toBeGreaterThanOrEqual(EVALUATIONS_TO_FIRE - 1);
  expect(count - countBefore, 'evaluations after the last crash: `for` started over').toBeLessThan(
    EVALUATIONS_TO_FIRE - 1,
  );
}

function countEvaluations(datasource: FakeQueryApi): number {
  return new Set(datasource.seen.map(({ evaluationTimeMs }) => evaluationTimeMs)).size;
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
