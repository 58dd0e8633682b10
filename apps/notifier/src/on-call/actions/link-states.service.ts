import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { CurrentAcknowledgementsService } from '../acknowledgements/current-acknowledgements.service';
import { GroupSuppression } from '../acknowledgements/group-suppression';
import { readLink } from './action-links';
import { LinkCoverageService } from './link-coverage.service';
import { LinkKeyService } from './link-key.store';
import { LinkLimit } from './link-limit';
import { LINK_SILENCE_MS, type LinkState } from './link-state';

/** A second press within this time counts as a double click. A later one silences for another hour. */
const SAME_PRESS_MS = 60_000;

/** Checks the token of a link, and tells what the link can do now. */
@Injectable()
export class LinkStatesService {
  private readonly limit = new LinkLimit();

  constructor(
    private readonly key: LinkKeyService,
    private readonly coverage: LinkCoverageService,
    private readonly current: CurrentAcknowledgementsService,
    private readonly suppression: GroupSuppression,
    private readonly clock: Clock,
  ) {}

  /** Counts a use of a link, or returns false if the link has reached its limit or is invalid. See `LinkLimit`. */
  takeUse(token: string): boolean {
    const key = this.key.current();
    const nowMs = this.clock.nowMs();
    const read = key === null ? null : readLink(token, key, nowMs);
    return read?.ok === true && this.limit.take(read.link, nowMs);
  }

  /** Returns what the link would do, without changing anything. */
  async look(token: string): Promise<LinkState> {
    const known = this.key.current();
    if (known === null) return { kind: 'unavailable' };
    const nowMs = this.clock.nowMs();
    const read = readLink(token, known, nowMs);
    if (!read.ok) return { kind: read.reason };
    const covered = await this.coverage.find(read.link, nowMs);
    if (covered.kind !== 'covered') return covered;
    const { subject, alertsInGroups } = covered;
    const { alerts } = subject;
    if (subject.action === 'silence') {
      const wantedMs = nowMs + LINK_SILENCE_MS - SAME_PRESS_MS;
      const isSilenced = alerts.every((alert) => this.suppression.silencedUntilMs(alert) >= wantedMs);
      if (isSilenced) return { kind: 'silenced', alerts };
    } else {
      const acknowledgements = this.current.at(nowMs);
      const ofAlerts = alertsInGroups.map(([alert, id]) => acknowledgements.findForAlert(alert, id));
      const [acknowledgement] = ofAlerts;
      if (acknowledgement && !ofAlerts.includes(null)) return { kind: 'acknowledged', acknowledgement, ...subject };
    }
    return { kind: 'possible', ...subject };
  }
}
