import type { AlertMessage, AlertsMessage } from '@tocsin/state/queue/alerts.queue';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { AlertSender } from './alerts-to-send';

export interface SenderSetUp {
  readonly sender: AlertSender;
  /** All received alerts, in order. */
  received(): readonly AlertMessage[];
  tearDown(): Promise<void>;
}

const evaluationTimeMs = Date.UTC(2026, 0, 1, 12, 0, 7, 250);

/** A message with these alerts. `endsAtMs` depends on the evaluation time, so that versions of an alert differ. */
export function message(atMs: number, ...names: readonly string[]): AlertsMessage {
  const alerts = names.map((name) => ({
    labels: { alertname: name, path: '/ü "x"' },
    annotations: { summary: `${name} is firing` },
    startsAtMs: evaluationTimeMs - 60_000,
    endsAtMs: atMs + 240_000,
    generatorURL: 'http://evaluator:8880/graph?g0.expr=up&g0.tab=1',
  }));
  return { v: 1, ruleGroupId: 'a1', slotMs: atMs, alerts };
}

/** The behaviour of every `AlertSender`. */
export function alertSenderContract(name: string, setUp: () => Promise<SenderSetUp>): void {
  describe(name, () => {
    let parts: SenderSetUp;
    beforeEach(async () => {
      parts = await setUp();
    });
    afterEach(() => parts.tearDown());

    it('sends alerts with all fields', async () => {
      const sent = message(evaluationTimeMs, 'DiskFull', 'DiskSlow');
      await parts.sender.send(sent);
      await parts.sender.close();
      expect(parts.received()).toEqual(sent.alerts);
    });

    it('sends messages in order', async () => {
      const first = message(evaluationTimeMs, 'DiskFull');
      const second = message(evaluationTimeMs + 15_000, 'DiskFull');
      await parts.sender.send(first);
      await expect.poll(() => parts.received().length).toBe(1);
      await parts.sender.send(second);
      await parts.sender.close();
      expect(parts.received()).toEqual([...first.alerts, ...second.alerts]);
    });

    it('sends waiting alerts when it is closed', async () => {
      const names = Array.from({ length: 600 }, (_, at) => `Alert${at}`);
      await parts.sender.send(message(evaluationTimeMs, ...names));
      await parts.sender.close();
      expect(parts.received().map(({ labels }) => labels['alertname'])).toEqual(names);
    });
  });
}
