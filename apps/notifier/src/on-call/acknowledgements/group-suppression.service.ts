import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { CurrentSuppression } from '../../dispatch/current-suppression';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { findSuppressed } from '../../suppression/suppression';
import { findLongestSilence } from '../../suppression/silences/silence';
import { SilenceStore } from '../../suppression/silences/silence-store';
import { ActiveOnCall } from '../active-on-call';
import type { GroupSuppression } from './group-suppression';

/** Looks up the suppression of alerts in the current silences and the running configuration. */
@Injectable()
export class GroupSuppressionService implements GroupSuppression {
  constructor(
    private readonly active: ActiveOnCall,
    private readonly suppression: CurrentSuppression,
    private readonly silences: SilenceStore,
    private readonly clock: Clock,
  ) {}

  areSuppressed(groupId: string, alerts: readonly StoredAlert[]): boolean {
    const route = this.active.groups.group(groupId)?.route;
    if (route === undefined) return false;
    return findSuppressed(alerts, route, this.suppression.at(this.clock.nowMs())).size === alerts.length;
  }

  silencedUntilMs(alert: StoredAlert): number {
    const ids = this.suppression.at(this.clock.nowMs()).silencedBy(alert);
    return findLongestSilence(ids.flatMap((id) => this.silences.get(id) ?? []))?.endsAtMs ?? -Infinity;
  }
}
