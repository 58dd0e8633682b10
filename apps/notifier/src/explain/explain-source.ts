import type { AlertView } from '../alerts/alert-store';
import type { NotifierConfig } from '../config/notifier-config';
import type { InhibitRule } from '../inhibition/inhibit-rule';
import type { NotificationRecord } from '../notifications/notification-record';
import type { Suppression } from '../notifications/suppression';
import type { AcknowledgementView } from '../on-call/acknowledgement-store';
import type { GateState } from '../pipeline/delivery/delivery-gate';
import type { GroupIndex } from '../pipeline/groups';
import type { EndedOnArrival } from '../pipeline/ingest/ended-on-arrival.service';
import type { IntegrationRegistry } from '../receivers/integration-registry';
import type { RouteTree } from '../routing/route';
import type { Silence } from '../silences/silence';
import type { TimeIntervals } from '../time-intervals/time-interval';
import type { RuleLookup } from './rule-lookup';

/** State and configuration of the notifier. */
export interface ExplainSource {
  readonly alerts: AlertView;
  readonly routes: RouteTree;
  readonly groups: Pick<GroupIndex, 'members' | 'isInOrder' | 'keepOrder'>;
  readonly integrations: Pick<IntegrationRegistry, 'ofReceiver' | 'byKey'>;
  readonly escalationPolicies: NotifierConfig['escalationPolicies'];
  readonly acknowledgements: Pick<AcknowledgementView, 'get'>;
  readonly suppression: Suppression;
  readonly silence: (id: string) => Silence | undefined;
  /** The alert in question, if it had ended when it arrived. */
  readonly ended: EndedOnArrival | null;
  /** Group ID → integration → record. */
  readonly records: ReadonlyMap<string, ReadonlyMap<string, NotificationRecord>>;
  /** Group ID → time of the next flush. Groups that do not exist yet have none. */
  readonly dueMs: ReadonlyMap<string, number>;
  readonly inhibitRules: readonly InhibitRule[];
  readonly timeIntervals: TimeIntervals;
  /** When the pending notification of a group is due. Null: there is none. */
  readonly attemptMs: (groupId: string, integrationKey: string) => number | null;
  readonly gate: (integrationKey: string) => GateState | null;
  readonly rules: RuleLookup;
}
