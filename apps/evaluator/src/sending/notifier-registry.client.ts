import { Injectable } from '@nestjs/common';
import { Platform } from '@tocsin/state/instance/platform';
import { isInstanceLive } from '@tocsin/state/instance/redis-instance-registry';
import { OutageMode } from '../cluster/outage-mode';

/** The notifiers that share this evaluator's Redis. */
export abstract class NotifierRegistry {
  /** Returns whether the notifier with this instance name has a recent heartbeat. Rejects if Redis fails. */
  abstract isLive(name: string): Promise<boolean>;
}

@Injectable()
export class RedisNotifierRegistry implements NotifierRegistry {
  constructor(
    private readonly platform: Platform,
    private readonly outage: OutageMode,
  ) {}

  async isLive(name: string): Promise<boolean> {
    const { backend } = this.platform;
    return backend.kind === 'redis' && this.outage.isAvailable && isInstanceLive(backend, 'notifier', name);
  }
}
