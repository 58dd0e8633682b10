import { nullLog } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { Instance } from '@tocsin/state/instance/instance-registry';
import { NO_OUTAGE, type OutageMode } from '../cluster/outage-mode';
import { encodeHealth, PublishedHealth } from '../cluster/replica-health';
import { ReplicaHealthService } from '../cluster/replica-health.service';
import type { ActiveFiles } from '../config/evaluator-files.loader';
import type { Datasource } from '../datasource/datasource';
import { ClaimOrderService } from '../evaluation/scheduling/claim-order.service';
import type { RuleGroup } from '../rules/rule-group';

interface ReplicaSetup {
  readonly name: string;
  /** Returns the evaluators with a recent heartbeat, which may include this one. */
  readonly live: () => readonly Instance[];
  readonly datasource: Datasource;
  readonly groups: readonly RuleGroup[];
  readonly clock: Clock;
}

/** Creates the services with which an evaluator compares itself with others. Its one job is scraped every 15 s. */
export function aReplica({ name, live, datasource, groups, clock }: ReplicaSetup) {
  const published = new PublishedHealth();
  const self: Instance = {
    name,
    address: '',
    get details() {
      return encodeHealth(published.health);
    },
  };
  const outage = { ...NO_OUTAGE } as OutageMode;
  const listOthers = () => (outage.isInOutageMode ? [] : live().filter((other) => other.name !== name));
  const instances = { self, live: () => [self, ...listOthers()] };
  const config = { scraping: { configs: [{ intervalMs: 15_000, timeoutMs: 10_000 }] } };
  const active = { groups, config } as unknown as ActiveFiles;
  const health = new ReplicaHealthService(published, instances, outage, datasource, active, clock, nullLog);
  return { self, published, outage, health, order: new ClaimOrderService(instances, health, clock) };
}
