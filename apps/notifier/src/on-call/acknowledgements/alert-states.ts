import type { AlertStates } from '@tocsin/api/acknowledgements';
import { appendTo } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import type { GroupWithAlerts, QueryResults } from '../../dispatch/alert-queries/alert-queries';
import type { AcknowledgementSummary } from '../../storage/notifications/notification-record';
import { toAcknowledgementJson } from './acknowledgement-json';
import type { CurrentAcknowledgements } from './current-acknowledgements';

/** An alert is `active` in a group that may still notify someone about it. */
type State = 'active' | AcknowledgementSummary | 'muted';

/** Finds the alerts that none of their groups notifies about, because they are acknowledged or muted there. */
export function* findAlertStates(
  groups: QueryResults<GroupWithAlerts>,
  acknowledgements: Pick<CurrentAcknowledgements, 'findForAlert'>,
): Sliced<AlertStates> {
  const statesByFingerprint = new Map<string, State>();
  for (const found of groups) {
    yield;
    if (!found) continue;
    const unacknowledged = found.mutedBy.length > 0 ? 'muted' : 'active';
    for (const { alert } of found.alerts) {
      yield;
      const state = acknowledgements.findForAlert(alert, found.group.id) ?? unacknowledged;
      const known = statesByFingerprint.get(alert.fingerprint) ?? state;
      if (getPrecedence(state) >= getPrecedence(known)) statesByFingerprint.set(alert.fingerprint, state);
    }
  }
  return yield* toAlertStates(statesByFingerprint);
}

/** Ranks the states of an alert in different groups. One active group outweighs any acknowledgement. */
function getPrecedence(state: State): number {
  if (state === 'active') return Infinity;
  return state === 'muted' ? -Infinity : state.atMs;
}

function* toAlertStates(statesByFingerprint: ReadonlyMap<string, State>): Sliced<AlertStates> {
  const muted: string[] = [];
  const fingerprintsByAcknowledgement = new Map<AcknowledgementSummary, string[]>();
  for (const [fingerprint, state] of statesByFingerprint) {
    yield;
    if (state === 'muted') muted.push(fingerprint);
    else if (state !== 'active') appendTo(fingerprintsByAcknowledgement, state, fingerprint);
  }
  const acknowledged = Array.from(fingerprintsByAcknowledgement, ([summary, fingerprints]) => ({
    acknowledgement: toAcknowledgementJson(summary),
    fingerprints,
  }));
  return { acknowledged, muted };
}
