import { Injectable } from '@nestjs/common';
import type { TextMap } from '@tocsin/go/maps';
import { DiskBackend } from '@tocsin/state/instance/backend';
import { type InstanceRegistry, SingleInstanceRegistry } from '@tocsin/state/instance/instance-registry';
import { Platform } from '@tocsin/state/instance/platform';
import type { StateConnection } from '../storage/connection/state-connection';
import { DiskNotificationLog } from '../storage/notifications/disk-notification-log.store';
import { OutageMetrics } from '../cluster/outage-mode/outage.metrics';
import { StatePorts } from '../cluster/ports/state-ports';

/** The connection of a single notifier to its state in SQLite. It never switches, and there are no other members. */
@Injectable()
export class DiskConnectionService implements StateConnection {
  private registry: InstanceRegistry | null = null;

  constructor(
    private readonly backend: DiskBackend,
    private readonly platform: Platform,
    private readonly ports: StatePorts,
    metrics: OutageMetrics,
  ) {
    metrics.observeDisk(backend.store);
  }

  status(): null {
    return null;
  }

  onSwitch(): void {}

  writeProblem(): string | null {
    return this.backend.store.problem;
  }

  replicaPosition(): number {
    return this.ports.alertStore.position;
  }

  notifiedGroupIds(): Iterable<string> {
    const { records } = this.ports;
    return records instanceof DiskNotificationLog ? records.groupIds() : [];
  }

  instances(): InstanceRegistry | null {
    return this.registry;
  }

  listPeers(): [] {
    return [];
  }

  async evaluatorHeartbeatMs(): Promise<null> {
    return null;
  }

  async listEvaluators(): Promise<[]> {
    return [];
  }

  async readQueueStatus(): Promise<null> {
    return null;
  }

  async join(address: string, details: () => TextMap): Promise<void> {
    const self = { name: this.platform.instance, address };
    this.registry = new SingleInstanceRegistry(self, details);
  }
}
