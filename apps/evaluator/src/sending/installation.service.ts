import { Injectable } from '@nestjs/common';
import type { Labels } from '@tocsin/labels/label-set';
import { ActiveRules } from '../rules/active-rules';
import { SYSTEM_GROUP_ID } from '../rules/system-group';
import { GroupStatesService } from '../state/group-states.service';
import type { WaitingAlert } from './alert-backlog';
import { toSentLabelsKey } from './alerts-to-send';
import { NotifierRegistry } from './notifier-registry.client';
import { findSuperseded } from './superseded-alerts';

/**
 * Uses the state in Redis to avoid needless HTTP requests. It tells which unsent alerts are obsolete, and which
 * endpoints are Tocsin notifiers that already get the alerts through Redis (ADR 28).
 */
export abstract class Installation {
  /** Returns the role of an endpoint that responded with this value of `CONSUMER_HEADER`. Never rejects. */
  abstract findRole(header: string): Promise<EndpointRole>;
  /**
   * Returns the alerts that must no longer be sent, because a later evaluation on any evaluator has replaced them.
   * Never rejects.
   */
  abstract listSuperseded(waiting: readonly WaitingAlert[]): Promise<WaitingAlert[]>;
}

/**
 * `consumer` is a Tocsin notifier that reads this evaluator's BullMQ queue of alerts. `unknown` is an endpoint that
 * hasn't responded yet, or a notifier that doesn't read that queue at the moment. `foreign` is anything that isn't a
 * Tocsin notifier with Redis.
 */
type EndpointRole = 'consumer' | 'unknown' | 'foreign';

/** The installation of an evaluator without Redis, which sends every alert to every endpoint. */
export const NO_INSTALLATION: Installation = { findRole: async () => 'foreign', listSuperseded: async () => [] };

/** The installation of an evaluator with Redis. */
@Injectable()
export class InstallationService implements Installation {
  constructor(
    private readonly states: GroupStatesService,
    private readonly notifiers: NotifierRegistry,
    private readonly active: ActiveRules,
  ) {}

  async findRole(header: string): Promise<EndpointRole> {
    try {
      return (await this.notifiers.isLive(decodeURIComponent(header))) ? 'consumer' : 'unknown';
    } catch {
      return 'unknown';
    }
  }

  async listSuperseded(waiting: readonly WaitingAlert[]): Promise<WaitingAlert[]> {
    const { states, active } = this;
    const hasGroup = (groupId: string) => groupId === SYSTEM_GROUP_ID || active.groups.some(({ id }) => id === groupId);
    const toSentKey = (labels: Labels) => toSentLabelsKey(labels, active.external.labels, active.relabelConfigs);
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
