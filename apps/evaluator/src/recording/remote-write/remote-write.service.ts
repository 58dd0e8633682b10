import { Injectable } from '@nestjs/common';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Log } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { HttpClientOptions } from '@tocsin/http/client/http-client';
import { RemoteWriteMetrics } from '@tocsin/remote-write/remote-write.metrics';
import { ReplicaHealthService } from '../../cluster/replica-health.service';
import { RemoteSeriesWriter } from './remote-series-writer.client';
import { SampleQueues } from './sample-queue';
import { QueuedSamplesSender } from './queued-samples.sender';

const NO_TARGETS: RemoteSeriesWriter['targets'] = new Map();

/** Queues the series of rules for remote write targets, and sends them while it is started. */
@Injectable()
export class RemoteWriteService {
  readonly writer: RemoteSeriesWriter;
  private readonly senders: QueuedSamplesSender[] = [];

  constructor(
    { samples, samplesDue, inMemory }: SampleQueues,
    http: HttpClientOptions,
    registry: MetricsRegistry,
    log: Log,
    health: ReplicaHealthService,
  ) {
    const metrics = new RemoteWriteMetrics(registry);
    const writer = new RemoteSeriesWriter(samples, http, metrics, log);
    this.writer = writer;
    // An evaluator that can't query usually can't write either, and would hold up the series that the others record.
    const getSharedTargets = () => (health.isCovered() ? NO_TARGETS : writer.targets);
    const sender = new QueuedSamplesSender(samples, samplesDue, getSharedTargets, metrics, http.clock, log);
    health.onCovered(() => sender.cancelRequests());
    this.senders.push(sender);
    if (inMemory) {
      this.senders.push(
        new QueuedSamplesSender(inMemory.samples, inMemory.samplesDue, () => writer.targets, metrics, http.clock, log),
      );
    }
    registry.beforeScrape(async () => {
      const targets = [...writer.targets.values()];
      await Promise.all(targets.map(async ({ id, config }) => metrics.waiting(config, await samples.waiting(id))));
    });
  }

  @OnStart('workers')
  start(): void {
    for (const sender of this.senders) sender.start();
  }

  @OnStop('queues', 'remote write')
  async stop(): Promise<void> {
    await Promise.all(this.senders.map((sender) => sender.stop()));
    await this.writer.close();
  }
}
