import { Injectable } from '@nestjs/common';
import type * as api from '@tocsin/api/receivers';
import { Clock } from '@tocsin/common/time/clock';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { DeliveryGates } from '../../dispatch/delivery/limits/delivery-gates.service';
import { NO_GROUP_RECORDS } from '../../storage/notifications/group-records';
import { NotificationLog } from '../../storage/notifications/notification-log';
import { ActiveOnCall } from '../active-on-call';
import { resolveSteps } from '../policies/escalation-policy';
import { listUpcomingContacts } from './contact-timing';
import { describeOpenEscalation } from './escalation-text';
import { listWaitingNames } from './page-outcomes';

/** The response lists at most this many escalations and only counts the rest. */
const MAX_ESCALATIONS = 200;

/** Describes the active escalations: who was paged, and who is next. */
@Injectable()
export class EscalationsService {
  constructor(
    private readonly active: ActiveOnCall,
    private readonly records: NotificationLog,
    private readonly gates: DeliveryGates,
    private readonly clock: Clock,
  ) {}

  async list(): Promise<api.Escalations> {
    const { active, clock } = this;
    const policies = active.config.escalationPolicies;
    const all = [...active.groups.groups()].flatMap(({ id, route }) => {
      const policy = policies.get(route.receiver);
      return policy === undefined ? [] : [{ id, route, policy }];
    });
    const groups = all.slice(0, MAX_ESCALATIONS);
    const loaded = await this.records.load(groups.map(({ id }) => id));
    const getFullAtMs = (key: string): number | undefined => this.gates.state(key)?.fullAtMs;
    const escalations = groups.map(({ id, route, policy }) => {
      const nowMs = clock.nowMs();
      const ofGroup = loaded.records.get(id) ?? NO_GROUP_RECORDS;
      const records = ofGroup.byIntegration;
      const escalation = ofGroup.escalation?.current ?? null;
      const integrations = Object.keys(escalation?.pages ?? {}).flatMap((name) =>
        active.integrations.listForReceiver(name),
      );
      const contacts = listUpcomingContacts(escalation, { integrations, records, nowMs });
      const waiting = listWaitingNames(escalation, { integrations, records, nowMs, getFullAtMs });
      const steps = resolveSteps(policy, nowMs);
      const text = describeOpenEscalation(escalation, steps, route.repeatIntervalMs, contacts, nowMs, waiting);
      const summary = text.map((part) =>
        typeof part === 'string' ? part : 'atMs' in part ? { time: formatRfc3339Millis(part.atMs) } : '',
      );
      return { group: id, summary };
    });
    return { escalations, more: all.length - groups.length };
  }
}
