import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { AlertsMessage } from '@tocsin/state/queue/alerts.queue';
import type { QueueProducer } from '@tocsin/state/queue/queue';
import { describe, expect, it } from 'vitest';
import { EvaluatorMetrics } from '../metrics/evaluator.metrics';
import { alertSenderContract, message } from './alert-sender.contract';
import { QueueAlertSender } from './combined-alert.sender';

class FakeProducer implements QueueProducer<AlertsMessage> {
  readonly added: AlertsMessage[] = [];
  isClosed = false;
  failure: Error | null = null;

  async add(payload: AlertsMessage): Promise<void> {
    if (this.failure) throw this.failure;
    this.added.push(payload);
  }

  async close(): Promise<void> {
    this.isClosed = true;
  }
}

function aSender(producer: QueueProducer<AlertsMessage>) {
  const registry = new MetricsRegistry();
  const sender = new QueueAlertSender(producer, new EvaluatorMetrics(registry), new FakeClock());
  /** The counters of sent and failed alerts. */
  const counted = async () => {
    const text = await registry.metrics();
    const of = (name: string) =>
      Number(
        new RegExp(`^prometheus_notifications_${name}_total\\{alertmanager="queue"\\} (.*)$`, 'm').exec(text)?.[1],
      );
    return { sent: of('sent'), errors: of('errors') };
  };
  return { sender, counted };
}

alertSenderContract('QueueAlertSender', async () => {
  const producer = new FakeProducer();
  return {
    sender: aSender(producer).sender,
    received: () => producer.added.flatMap(({ alerts }) => alerts),
    tearDown: async () => expect(producer.isClosed).toBe(true),
  };
});

describe('QueueAlertSender', () => {
  it('rejects if the queue fails, so that the evaluation is repeated', async () => {
    const producer = new FakeProducer();
    producer.failure = new Error('queue is unavailable');
    await expect(aSender(producer).sender.send(message(0, 'DiskFull'))).rejects.toThrow('queue is unavailable');
  });

  it('counts sent and failed alerts', async () => {
    const producer = new FakeProducer();
    const { sender, counted } = aSender(producer);
    expect(await counted()).toEqual({ sent: 0, errors: 0 });
    await sender.send(message(0, 'DiskFull', 'DiskSlow'));
    producer.failure = new Error('queue is unavailable');
    await sender.send(message(0, 'A', 'B', 'C')).catch(() => undefined);
    expect(await counted()).toEqual({ sent: 2, errors: 3 });
  });
});
