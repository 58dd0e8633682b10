import type { Log } from '@tocsin/common/log/log';
import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import type { Clock } from '@tocsin/common/time/clock';
import type { MatcherMode } from '@tocsin/labels/matchers/parse-matchers';
import type { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import type { AlertView } from '../../alerts/alert-store';
import type { ActiveConfig } from '../../pipeline/active-config';
import type { CurrentSuppression } from '../../pipeline/flush/current-suppression';
import type { RouteLabelsOf } from '../../pipeline/groups';
import type { IngestAlertsService } from '../../pipeline/ingest/ingest-alerts.service';
import type { NotifierMetrics } from '../../pipeline/notifier.metrics';
import type { SilencesService } from '../../silences/silences.service';
import type { StateStatus } from '../../state/state-status';
import type { AlertQuerySource } from './alert-queries';

/** Dependencies of the controllers. */
export interface ApiParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly alerts: AlertView;
  readonly ingest: Pick<IngestAlertsService, 'ingest'>;
  /** A reload replaces its fields: read them for each request. */
  readonly active: Pick<ActiveConfig, 'config' | 'groups'>;
  readonly suppression: Pick<CurrentSuppression, 'at'>;
  readonly silences: Pick<SilencesService, 'get' | 'query' | 'set' | 'expire'>;
  readonly metrics: Pick<NotifierMetrics, 'alertsReceived' | 'alertsInvalid'>;
  readonly matcherMode: MatcherMode;
  readonly build: BuildInfo;
  /** Start of the process, epoch ms. */
  readonly startedAtMs: number;
  /** Null while the notifier starts. */
  readonly instances: () => InstanceRegistry | null;
  /** Null without Redis. */
  readonly state: () => StateStatus | null;
  readonly routeLabelsOf: RouteLabelsOf;
}

export const API_PARTS = Symbol('ApiParts');

export function querySource({ alerts, active, suppression }: ApiParts, nowMs: number): AlertQuerySource {
  return { alerts, groups: active.groups, receivers: active.config.receivers, suppression: suppression.at(nowMs) };
}
