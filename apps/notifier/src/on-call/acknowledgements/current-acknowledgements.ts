import { isUntilResolved } from '@tocsin/api/silences';
import { sanitizeName } from '@tocsin/http/requests/requester';
import { isResolved } from '@tocsin/labels/alert';
import { type AlertView, getAlerts, type StoredAlert } from '../../storage/alerts/alert-store';
import type { AcknowledgementSummary } from '../../storage/notifications/notification-record';
import type { Suppression } from '../../suppression/suppression';
import { isAcknowledgingSilence, getSilenceState } from '../../suppression/silences/silence';
import type { SilenceView } from '../../suppression/silences/silence-store';
import { type AcknowledgementView, findAcknowledgement, normalizeNote } from './acknowledgement';

/** The state that `CurrentAcknowledgements` reads. */
interface CurrentAcknowledgementsSource {
  readonly alerts: Pick<AlertView, 'get'>;
  /** Fingerprints of the alerts in a group. */
  readonly members: (groupId: string) => Iterable<string>;
  readonly acknowledgements: Pick<AcknowledgementView, 'get' | 'size'>;
  readonly silences: SilenceView;
  /** A silence whose comment starts with this prefix counts as an acknowledgement, as in karma. '' disables this. */
  readonly prefix: string;
  readonly suppression: Pick<Suppression, 'silencedBy'>;
  readonly nowMs: number;
}

/** The acknowledgements that apply at one instant, including silences that count as acknowledgements. */
export class CurrentAcknowledgements {
  private readonly bySilence: ReadonlyMap<string, AcknowledgementSummary>;

  constructor(private readonly source: CurrentAcknowledgementsSource) {
    this.bySilence = findAcknowledgingSilences(source);
  }

  /** Whether there are no acknowledgements at all. */
  get isEmpty(): boolean {
    return this.source.acknowledgements.size === 0 && this.bySilence.size === 0;
  }

  /** Returns the acknowledgement of a firing alert in this group, or null if it is unacknowledged. */
  findForAlert(alert: StoredAlert, groupId: string): AcknowledgementSummary | null {
    const { acknowledgements, nowMs } = this.source;
    return findAcknowledgement(acknowledgements.get(groupId) ?? null, alert, nowMs) ?? this.silencedBy(alert);
  }

  /** Returns whether any firing alert of this group is acknowledged. */
  appliesIn(groupId: string): boolean {
    // This fast path covers most groups.
    if (this.bySilence.size === 0 && this.source.acknowledgements.get(groupId) === undefined) return false;
    return this.firingIn(groupId).some((alert) => this.findForAlert(alert, groupId) !== null);
  }

  private firingIn(groupId: string): StoredAlert[] {
    const { alerts, members, nowMs } = this.source;
    return getAlerts(alerts, members(groupId)).filter((alert) => !isResolved(alert, nowMs));
  }

  private silencedBy(alert: StoredAlert): AcknowledgementSummary | null {
    if (this.bySilence.size === 0) return null;
    for (const id of this.source.suppression.silencedBy(alert)) {
      const by = this.bySilence.get(id);
      if (by !== undefined) return by;
    }
    return null;
  }
}

function findAcknowledgingSilences({ silences, prefix, nowMs }: CurrentAcknowledgementsSource) {
  const found = new Map<string, AcknowledgementSummary>();
  if (prefix === '') return found;
  for (const silence of silences.values()) {
    const { id, comment, createdBy, startsAtMs, endsAtMs } = silence;
    if (!isAcknowledgingSilence(silence, prefix) || getSilenceState(silence, nowMs) !== 'active') continue;
    const untilMs = isUntilResolved(silence) ? null : endsAtMs;
    found.set(id, {
      by: sanitizeName(createdBy),
      atMs: startsAtMs,
      note: normalizeNote(comment.slice(prefix.length)),
      untilMs,
    });
  }
  return found;
}
