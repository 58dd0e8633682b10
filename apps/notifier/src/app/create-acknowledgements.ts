import { AcknowledgementsMetrics } from '../on-call/acknowledgements.metrics';
import { AcknowledgementsService } from '../on-call/acknowledgements.service';
import { CurrentAcknowledgements } from '../on-call/current-acknowledgements';
import { DeleteOldAcknowledgementsService } from '../on-call/delete-old-acknowledgements.service';
import { AcknowledgeableGroups } from '../pipeline/acknowledgeable-groups.service';
import type { CurrentSuppression } from '../pipeline/flush/current-suppression';
import type { OpenNotifier } from './open-notifier';

export interface Acknowledgements {
  readonly service: AcknowledgementsService;
  readonly deletion: DeleteOldAcknowledgementsService;
  readonly at: (nowMs: number) => CurrentAcknowledgements;
  readonly group: AcknowledgeableGroups['group'];
  readonly notifiedOf: AcknowledgeableGroups['notifiedOf'];
  readonly firingAgain: AcknowledgeableGroups['firingAgain'];
}

export function createAcknowledgements(opened: OpenNotifier, suppression: CurrentSuppression): Acknowledgements {
  const { options, stores, active, timeline, registry } = opened;
  const { backend, log, dataRetentionMs, maintenanceIntervalMs } = options;
  const { clock } = backend;
  const { acknowledgements, silences, alertStore, records, flushQueue } = stores;
  const metrics = new AcknowledgementsMetrics(registry);
  const at = (nowMs: number): CurrentAcknowledgements =>
    new CurrentAcknowledgements({
      alerts: alertStore.alerts,
      members: (id) => active.groups.members(id),
      acknowledgements,
      silences,
      prefix: active.config.acknowledgementPrefix,
      suppression: suppression.at(nowMs),
      nowMs,
    });
  metrics.observe(() => {
    const current = at(clock.nowMs());
    return [...active.groups.groups()].filter(({ id }) => current.appliesIn(id)).length;
  });
  const found = new AcknowledgeableGroups({ active, alertStore, records, flushQueue, clock });
  const { group, notifiedOf, firingAgain, flushNow } = found;
  const parts = { store: acknowledgements, group, flushNow, clock, timeline, metrics, log };
  return {
    at,
    group,
    notifiedOf,
    firingAgain,
    service: new AcknowledgementsService(parts),
    deletion: new DeleteOldAcknowledgementsService(
      { store: acknowledgements, group, clock, log },
      { retentionMs: dataRetentionMs, maintenanceIntervalMs },
    ),
  };
}
