import type { Labels } from '@tocsin/labels/label-set';
import type { GroupStatesService } from '../state/group-states.service';
import type { WaitingAlert } from './alert-backlog';
import { findSuperseded } from './superseded-alerts';

/** The dependencies of `InstallationService`. */
export interface InstallationParts {
  readonly states: Pick<GroupStatesService, 'view'>;
  /** Returns whether the notifier with this instance name has a recent heartbeat in this evaluator's Redis. */
  readonly isNotifierLive: (name: string) => Promise<boolean>;
  readonly hasGroup: (groupId: string) => boolean;
  /** Returns the map key for an alert's labels as they are sent, after adding external labels and relabeling. */
  readonly toSentKey: (labels: Labels) => string;
}

/**
 * Uses the state in Redis to avoid needless HTTP requests. It tells which unsent alerts are obsolete, and which
 * endpoints are Tocsin notifiers that already get the alerts through Redis (ADR 28).
 */
export class InstallationService {
  constructor(private readonly parts: InstallationParts) {}

  /**
   * Returns whether a value of `CONSUMER_HEADER` names a notifier that reads this evaluator's queue. False if Redis
   * fails.
   */
  async isQueueConsumer(header: string): Promise<boolean> {
    try {
      return await this.parts.isNotifierLive(decodeURIComponent(header));
    } catch {
      return false;
    }
  }

  /**
   * Returns the alerts that must no longer be sent, because a later evaluation on any evaluator has replaced them.
   * Never rejects.
   */
  async listSuperseded(waiting: readonly WaitingAlert[]): Promise<WaitingAlert[]> {
    const { states, hasGroup, toSentKey } = this.parts;
    const waitingByGroup = Map.groupBy(waiting, ({ ruleGroupId }) => ruleGroupId);
    const searches = Array.from(waitingByGroup, async ([groupId, alerts]) => {
      const state = (await states.view(groupId)) ?? (hasGroup(groupId) ? null : REMOVED_GROUP);
      return state === null ? [] : findSuperseded(alerts, state, toSentKey);
    });
    return (await Promise.all(searches)).flat();
  }
}

/** The state of a group that was removed: none of its alerts fire anymore. */
const REMOVED_GROUP = { evaluationTimeMs: Infinity, alerts: new Map() };
