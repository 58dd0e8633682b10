import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { AuditLog, recordIfApplied } from '@tocsin/http/server/access/audit-log';
import { AlertStore } from '../../storage/alerts/alert-store';
import { describeSavedSilence } from '../../suppression/silences/silence-audit';
import { SilencesService } from '../../suppression/silences/silences.service';
import { AcknowledgeableGroups } from '../acknowledgements/acknowledgeable-groups.service';
import { AlertEndsService } from '../acknowledgements/alert-ends.service';
import { findWithMoreLabels, buildSilenceMatchers } from './action-links';
import { LINK_SILENCE_MS, type LinkState, type LinkSubject } from './link-state';

/** The most silences that one link may create. More would be hard to find and expire by hand. */
const MAX_SILENCES = 100;

const TOO_MANY_SILENCES = `These alerts would need more than ${MAX_SILENCES} silences. Use the web UI instead.`;

/** Silences the alerts of a link for an hour. */
@Injectable()
export class LinkedSilenceService {
  constructor(
    private readonly groups: AcknowledgeableGroups,
    private readonly alertStore: AlertStore,
    private readonly silences: SilencesService,
    private readonly ends: AlertEndsService,
    private readonly audit: AuditLog,
    private readonly clock: Clock,
  ) {}

  /** Creates all silences that the alerts need, or none of them. */
  async silence({ groupId, alerts, by }: LinkSubject): Promise<LinkState> {
    const { clock, groups, silences, audit } = this;
    const actor = { login: by, via: 'link' } as const;
    const startsAtMs = clock.nowMs();
    const untilMs = startsAtMs + LINK_SILENCE_MS;
    const others = [
      ...(groups.group(groupId)?.members ?? []),
      ...findWithMoreLabels(alerts, this.alertStore.alerts.values()),
    ];
    const matcherSets = buildSilenceMatchers(alerts, others);
    if (matcherSets.length > MAX_SILENCES) return { kind: 'refused', message: TOO_MANY_SILENCES };
    const drafts = matcherSets.map((matchers) => ({
      id: '',
      matcherSets: [matchers],
      startsAtMs,
      endsAtMs: untilMs,
      createdBy: by,
      comment: 'Silenced for 1 h from a notification',
      annotations: {},
    }));
    const onError = recordIfApplied(audit, actor, { action: 'silence.create', summary: 'silenced alerts for 1 h' });
    const result = await silences.setAll(drafts).catch(onError);
    if (result.kind === 'refused') return { kind: 'refused', message: result.message };
    const ids = result.kind === 'stored' ? result.ids : [];
    const changes = drafts.map((draft, at) => describeSavedSilence({ ...draft, id: ids[at] ?? '' }, ''));
    await Promise.all(changes.map((change) => audit.record(actor, change)));
    return { kind: 'done', action: 'silence', by, alerts, untilMs, isLocal: this.ends.isWithoutRedis() };
  }
}
