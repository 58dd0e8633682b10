import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import { Repeated } from '@tocsin/common/time/repeated';
import type { Instance } from '@tocsin/state/instance/instance-registry';
import type { NotifierConfig } from '../../config/notifier-config';
import type { Timeline } from '../../timeline/timeline-event';

/** Longer than a reload takes to reach all notifiers. */
const CHECK_INTERVAL_MS = 15_000;

/** Reports when the notifiers of a cluster start or stop to run different configurations, and finds those that use other ids for the same
 *  routes. */
export class ConfigDivergenceService {
  private readonly checks: Repeated;
  /** Names of the instances with another configuration, as last reported. */
  private reported = '';

  constructor(
    private readonly instances: () => readonly Instance[],
    private readonly own: () => Pick<NotifierConfig, 'hash' | 'routes'>,
    private readonly clock: Clock,
    private readonly log: Log,
    private readonly timeline: Timeline,
    private readonly onOtherIds: () => Promise<void>,
  ) {
    this.checks = new Repeated({
      clock,
      delayMs: () => CHECK_INTERVAL_MS,
      round: () => this.check(),
      report: {
        log,
        failed: 'Configurations of the notifiers could not be compared',
        recovered: 'Configurations of the notifiers are compared again',
      },
    });
  }

  start(): void {
    this.checks.start();
  }

  stop(): Promise<void> {
    return this.checks.stop();
  }

  private async check(): Promise<void> {
    const { hash, routes } = this.own();
    const own = String(hash);
    const instances = this.instances();
    this.report(instances.filter(({ details }) => (details?.['config'] ?? own) !== own).map(({ name }) => name));
    // Notifiers of version 0.2.0 do not report their routes, and may use other ids.
    const hasOtherIds = instances.some(
      ({ details }) => details?.['config'] === own && details['routes'] !== routes.partition,
    );
    if (hasOtherIds) await this.onOtherIds();
  }

  private report(others: readonly string[]): void {
    const divergent = others.join(', ');
    if (divergent === this.reported) return;
    this.reported = divergent;
    if (divergent === '') this.log.info('Configuration in sync on all notifiers');
    else this.log.warn('Configuration differs on other notifiers', { others: divergent });
    const message =
      divergent === '' ? 'configuration in sync on all notifiers' : `configuration differs on ${divergent}`;
    this.timeline.record({ atMs: this.clock.nowMs(), kind: 'cluster', message });
  }
}
