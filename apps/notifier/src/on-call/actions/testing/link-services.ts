import type { Clock } from '@tocsin/common/time/clock';
import type { AuditLog } from '@tocsin/http/server/access/audit-log';
import type { AlertStore, AlertView, StoredAlert } from '../../../storage/alerts/alert-store';
import type { SilencesService } from '../../../suppression/silences/silences.service';
import type { AcknowledgeableGroups } from '../../acknowledgements/acknowledgeable-groups.service';
import type { AcknowledgementsService } from '../../acknowledgements/acknowledgements.service';
import type { AlertEndsService } from '../../acknowledgements/alert-ends.service';
import type { CurrentAcknowledgements } from '../../acknowledgements/current-acknowledgements';
import type { CurrentAcknowledgementsService } from '../../acknowledgements/current-acknowledgements.service';
import type { GroupSuppression } from '../../acknowledgements/group-suppression';
import type { ActiveOnCall } from '../../active-on-call';
import { LinkCoverageService } from '../link-coverage.service';
import type { LinkKeyService } from '../link-key.store';
import { LinkStatesService } from '../link-states.service';
import { LinkedActionsService } from '../linked-actions.service';
import type { LinkedAlertsService } from '../linked-alerts.service';
import { LinkedSilenceService } from '../linked-silence.service';

/** What the services of links read and change. */
export interface LinkFakes {
  readonly key: Pick<LinkKeyService, 'current'>;
  readonly linkedAlerts: Pick<LinkedAlertsService, 'find'>;
  readonly alerts: Pick<AlertView, 'values' | 'get'>;
  readonly ends: Pick<AlertEndsService, 'haveResolved' | 'isWithoutRedis'>;
  readonly groups: Pick<AcknowledgeableGroups, 'findLastDecidedAtMs' | 'group' | 'listNotifiedAlerts' | 'firingAgain'>;
  readonly listGroupsForAlert: (alert: StoredAlert) => readonly { readonly id: string }[];
  readonly acknowledgements: Pick<AcknowledgementsService, 'acknowledge' | 'unacknowledge'>;
  readonly acknowledgedAt: (nowMs: number) => Pick<CurrentAcknowledgements, 'findForAlert'>;
  readonly silences: Pick<SilencesService, 'setAll'>;
  readonly suppression: GroupSuppression;
  readonly receivers: () => readonly string[];
  readonly audit: AuditLog;
  readonly clock: Clock;
}

/** Connects the real services of links to each other, and to fakes of everything else. */
export function createLinkServices(fakes: LinkFakes): { links: LinkStatesService; actions: LinkedActionsService } {
  const { suppression, audit, clock } = fakes;
  const active = {
    groups: { listGroupsForAlert: fakes.listGroupsForAlert },
    get config() {
      return { receivers: fakes.receivers().map((name) => ({ name })) };
    },
  } as unknown as ActiveOnCall;
  const alertStore = { alerts: fakes.alerts } as AlertStore;
  const groups = fakes.groups as AcknowledgeableGroups;
  const ends = fakes.ends as AlertEndsService;
  const current = { at: fakes.acknowledgedAt } as CurrentAcknowledgementsService;
  const acknowledgements = fakes.acknowledgements as AcknowledgementsService;
  const coverage = new LinkCoverageService(active, alertStore, groups, fakes.linkedAlerts as LinkedAlertsService, ends);
  const links = new LinkStatesService(fakes.key as LinkKeyService, coverage, current, suppression, clock);
  const silences = new LinkedSilenceService(groups, alertStore, fakes.silences as SilencesService, ends, audit, clock);
  const actions = new LinkedActionsService(links, active, acknowledgements, silences, suppression, ends, audit);
  return { links, actions };
}
