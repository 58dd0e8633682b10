import { Injectable } from '@nestjs/common';
import { RELAXED_WRITE_MS } from '@tocsin/state/disk/disk-table';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { DiskBackend } from '@tocsin/state/instance/backend';
import { Instance, type InstanceRegistry, SingleInstanceRegistry } from '@tocsin/state/instance/instance-registry';
import { NO_OUTAGE, type OutageMode } from '../cluster/outage-mode';
import { openDiskSamples } from '../recording/remote-write/disk-sample-queue';
import type { SampleQueues } from '../recording/remote-write/sample-queue';
import { DiskRuleStateStore } from '../state/disk-rule-state.store';
import { EVALUATIONS_QUEUE } from '../state/evaluation-queue-names';
import { decodeRule, decodeSummary } from '../state/rule-state-codec';
import type { GroupStores } from './outage/switched-groups.store';

/** All stores of an evaluator, either in SQLite or in Redis. */
export abstract class Stores {
  abstract readonly groups: GroupStores;
  abstract readonly samples: SampleQueues;
  abstract readonly instances: InstanceRegistry;
  abstract readonly mode: OutageMode;
}

/** The evaluator's stores in SQLite. */
@Injectable()
export class DiskStores implements Stores {
  readonly groups: GroupStores;
  readonly samples: SampleQueues;
  readonly instances: InstanceRegistry;
  readonly mode = NO_OUTAGE;

  constructor({ store, clock }: DiskBackend, self: Instance) {
    this.groups = {
      states: new DiskRuleStateStore(store, clock, { summary: decodeSummary, rule: decodeRule }),
      evaluations: new DiskDueQueue({ queue: EVALUATIONS_QUEUE, store, clock, completionsWithinMs: RELAXED_WRITE_MS }),
    };
    this.samples = openDiskSamples(store, clock);
    this.instances = new SingleInstanceRegistry(self);
  }
}
