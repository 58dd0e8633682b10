import { indexBy } from '@tocsin/common/collections';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import { DAY_MS } from '@tocsin/common/time/units';
import type { NotifierConfig } from '../../../config/notifier-config';
import { CurrentSuppression } from '../../../dispatch/flush/current-suppression';
import { GroupIndex } from '../../../dispatch/groups';
import type { AlertView, StoredAlert } from '../../../storage/alerts/alert-store';
import type { TimelineQueriesService } from '../../../storage/timeline/timeline-queries.service';
import { indexInhibition, type InhibitionIndex } from '../../../suppression/inhibition/inhibition-index';
import { getSilenceState, type StoredSilence } from '../../../suppression/silences/silence';
import { SilenceLookup } from '../../../suppression/silences/silence-lookup';
import type { ExplainSource } from '../trace-group';
import { listAlertsAt, listSilencesAt } from './past-state';

/** How long before the time in question an alert may have resolved and still be found. */
const LOOKBACK_MS = DAY_MS;

/** The present, from which `loadPastState` works backward. */
interface PresentState {
  readonly config: NotifierConfig;
  readonly alerts: AlertView;
  readonly silences: Iterable<StoredSilence>;
  readonly history: Pick<TimelineQueriesService, 'listSince'>;
}

/** The parts of an explanation's source that differ for an earlier time. */
interface PastState extends Pick<ExplainSource, 'alerts' | 'groups' | 'suppression' | 'silences'> {
  /** When the timeline begins, if that is after the earlier time, so that alerts may be missing. Otherwise null. */
  readonly timelineFromMs: number | null;
}

/** Rebuilds the alerts, groups, and silences at `atMs`. Rejects if the timeline is unavailable. */
export async function loadPastState(atMs: number, present: PresentState): Promise<PastState> {
  const { config } = present;
  const { events, oldestMs } = await present.history.listSince(['received', 'silence'], atMs - LOOKBACK_MS);
  const alerts = await runInSlices(listAlertsAt(atMs, present.alerts.values(), events));
  const silences = indexBy(listSilencesAt(atMs, present.silences, events), 'id');
  const groups = new GroupIndex(config.routes);
  const inhibition = indexInhibition(config.inhibitRules, []);
  await runInSlices(indexFiringAlerts(alerts.values(), atMs, groups, inhibition));
  const active = new SilenceLookup([...silences.values()].filter((one) => getSilenceState(one, atMs) === 'active'));
  return {
    alerts,
    groups,
    suppression: new CurrentSuppression({ config, inhibition }, active, alerts).at(atMs),
    silences,
    timelineFromMs: oldestMs !== null && oldestMs > atMs ? oldestMs : null,
  };
}

function* indexFiringAlerts(
  alerts: Iterable<StoredAlert>,
  atMs: number,
  groups: GroupIndex,
  inhibition: InhibitionIndex | null,
): Sliced<void> {
  for (const alert of alerts) {
    if (alert.endsAtMs <= atMs) continue;
    const added = [{ fingerprint: alert.fingerprint, before: null, after: alert }];
    groups.apply(added);
    inhibition?.apply(added);
    yield;
  }
}
