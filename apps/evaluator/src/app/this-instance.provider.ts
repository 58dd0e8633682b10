import { factory } from '@tocsin/common/lifecycle/factory.provider';
import { LifecycleService } from '@tocsin/common/lifecycle/lifecycle.service';
import { LastReload } from '@tocsin/config/last-reload.service';
import { Instance } from '@tocsin/state/instance/instance-registry';
import { encodeMemberReport } from '@tocsin/state/instance/member-report';
import { Platform } from '@tocsin/state/instance/platform';
import { encodeHealth, PublishedHealth } from '../cluster/replica-health';
import { RULE_VERSIONS } from '../cluster/rule-versions';
import { DatasourceService } from '../datasource/datasource.service';
import { METRICS_SINCE } from '../evaluation/scheduling/group-schedule';
import { LABELING_HASH } from '../sending/labeling';
import { WebOptions, WebService } from '../web/web.service';

/** Provides this evaluator's name, address, and details, which it publishes to the other evaluators of a cluster. */
export const thisInstance = factory({
  provide: Instance,
  inject: [Platform, WebOptions, WebService, DatasourceService, LifecycleService, LastReload, PublishedHealth],
  useFactory: (platform, { notifier }, { address }, { connection }, lifecycle, lastReload, published) => ({
    name: platform.instance,
    address,
    get details() {
      // A notifier in the same process already reports the errors of that process.
      const errors = notifier === undefined ? (platform.unhandledErrors?.count ?? 0) : 0;
      const { health, fault, setup, ruleVersions, labelingHash } = published;
      const report = encodeMemberReport(platform, lifecycle.startedAtMs, lastReload.status, errors, fault, setup);
      const details = {
        ...report,
        ...encodeHealth(health),
        [RULE_VERSIONS]: ruleVersions,
        [LABELING_HASH]: labelingHash,
      };
      if (connection?.kind !== 'built-in') return details;
      return { ...details, [METRICS_SINCE]: String(connection.metricsStore.completeSinceMs) };
    },
  }),
});
