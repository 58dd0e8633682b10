import type { SuppressionDetail, SuppressionKind } from '@tocsin/api/timeline';
import { labelValue } from '@tocsin/labels/label-set';
import type { AlertView } from '../../alerts/alert-store';
import {
  isNotifiedAsFiring,
  type NotificationRecord,
  type NotifyVerdict,
  type PendingNotification,
} from '../../notifications/notification-record';
import { reasonText } from '../../notifications/reason-text';
import {
  type SuppressedBy,
  suppressionText,
  type SuppressorNames,
  suppressorText,
} from '../../notifications/suppression';
import type { SilenceView } from '../../silences/silence-store';
import type { TimelineEvent } from '../../timeline/timeline-event';
import { sentReason } from '../delivery/record-transitions';
import type { GroupRef } from '../groups';
import { addedAlerts } from '../steps/notify-of-changes';

export interface FlushVerdicts {
  readonly group: GroupRef;
  readonly integrations: readonly { readonly key: string; readonly receiver: string }[];
  /** Fingerprints. */
  readonly members: readonly string[];
  readonly suppressed: ReadonlyMap<string, SuppressedBy>;
  /** As before the flush. */
  readonly records: ReadonlyMap<string, Pick<NotificationRecord, 'lastNotified'>>;
  readonly verdicts: readonly NotifyVerdict[];
  /** By integration: its new notification. */
  readonly notified: ReadonlyMap<string, Pick<PendingNotification, 'alerts'>>;
  /** Who was called, and who is next. '' without an incident. */
  readonly called: string;
  readonly nowMs: number;
}

/** Makes the timeline events of flushes. The timeline stores them only if something has changed, see
 *  `TimelineEvent.state`. */
export class FlushEvents {
  /** The last result for each group, because it is mostly the same at the next flush. */
  private readonly cache = new WeakMap<GroupRef, SuppressionSummary>();

  constructor(private readonly names: SuppressorNames) {}

  *of({
    group,
    integrations,
    members,
    suppressed,
    records,
    verdicts,
    notified,
    called,
    nowMs,
  }: FlushVerdicts): Generator<TimelineEvent> {
    const { id, key: groupKey } = group;
    const { state, text, suppressedBy, texts } = this.summaryOf(group, suppressed);
    // Each flush makes these objects: writing out all fields is several times faster than spreading the common ones.
    yield {
      atMs: nowMs,
      kind: 'verdict',
      group: id,
      groupKey,
      receiver: group.route.receiver,
      fingerprints: suppressed.size > 0 ? [...suppressed.keys()] : members,
      message: text,
      detail: {
        suppressedBy,
        ...(texts !== null && { suppressed: suppressedAlerts(suppressed, texts) }),
      } satisfies SuppressionDetail,
      state: { key: `${id}|muted`, value: state },
    };
    if (called !== '') {
      const { receiver } = group.route;
      const common = { atMs: nowMs, kind: 'verdict', group: id, groupKey, receiver, fingerprints: members } as const;
      yield { ...common, message: called, state: { key: `${id}|called`, value: called } };
    }
    for (const [index, { key, receiver }] of integrations.entries()) {
      const verdict = verdicts[index] ?? 'none';
      if (verdict === 'none' || verdict === 'muted') continue;
      const { lastNotified = null } = records.get(key) ?? {};
      const { alerts = [] } = notified.get(key) ?? {};
      const added = addedAlerts(lastNotified, alerts.filter(isNotifiedAsFiring));
      yield {
        atMs: nowMs,
        kind: 'verdict',
        group: id,
        groupKey,
        receiver,
        fingerprints: members,
        integration: key,
        message: `notification due: ${reasonText(sentReason(verdict, { reason: verdict, alerts }, lastNotified), added, alerts)}`,
        detail: { verdict },
        state: {
          key: `${id}|${key}`,
          value: `${verdict}, after ${lastNotified?.sequence ?? 'nothing'}`,
        },
      };
    }
  }

  private summaryOf(group: GroupRef, suppressed: ReadonlyMap<string, SuppressedBy>): SuppressionSummary {
    if (suppressed.size === 0) return NOT_SUPPRESSED;
    const suppressors = [...new Set(suppressed.values())];
    const cached = this.cache.get(group);
    const isSame =
      cached?.suppressors.length === suppressors.length &&
      cached.suppressors.every((suppressor, index) => suppressor === suppressors[index]);
    if (isSame) return cached;
    const summary = summarize(suppressors, this.names);
    this.cache.set(group, summary);
    return summary;
  }
}

/** Names silences with author and comment, and alerts by their alertname. */
export function suppressorNames(alerts: Pick<AlertView, 'get'>, silences: Pick<SilenceView, 'get'>): SuppressorNames {
  return {
    alert: (fingerprint) => {
      const alert = alerts.get(fingerprint);
      return (alert && labelValue(alert.labels, 'alertname')) ?? `alert ${fingerprint}`;
    },
    silence: (id) => {
      const { createdBy = '', comment = '' } = silences.get(id) ?? {};
      const about = [createdBy, comment].filter((text) => text !== '').join(': ');
      return about === '' ? id : `${id} (${about})`;
    },
  };
}

export const IDS_ONLY: SuppressorNames = { alert: (fingerprint) => `alert ${fingerprint}`, silence: (id) => id };

interface SuppressionSummary {
  readonly suppressors: readonly SuppressedBy[];
  /** Complete and in a fixed order, to detect changes. The timeline stores it: do not change the format. */
  readonly state: string;
  /** For people, with at most `MAX_SHOWN` suppressors. */
  readonly text: string;
  readonly suppressedBy: SuppressionDetail['suppressedBy'];
  /** What suppresses some of the alerts. Null: all have the same. */
  readonly texts: ReadonlyMap<SuppressedBy, string> | null;
}

const NOT_SUPPRESSED: SuppressionSummary = {
  suppressors: [],
  state: '',
  text: 'no longer suppressed',
  suppressedBy: [],
  texts: null,
};

const MAX_SHOWN = 5;

function summarize(suppressors: readonly SuppressedBy[], names: SuppressorNames): SuppressionSummary {
  const distinct = [...new Map(suppressors.map((by) => [suppressorText(by), by]))].sort(([a], [b]) => (a < b ? -1 : 1));
  const shown = distinct.slice(0, MAX_SHOWN).map(([, by]) => suppressionText(by, names));
  if (distinct.length > MAX_SHOWN) shown.push(`and ${distinct.length - MAX_SHOWN} more`);
  return {
    suppressors,
    state: distinct.map(([text]) => text).join('; '),
    text: shown.join('; '),
    suppressedBy: [...new Set(distinct.map(([, { kind }]) => kind))],
    texts: distinct.length > 1 ? new Map(suppressors.map((by) => [by, suppressionText(by, names)])) : null,
  };
}

function suppressedAlerts(
  suppressed: ReadonlyMap<string, SuppressedBy>,
  texts: ReadonlyMap<SuppressedBy, string>,
): NonNullable<SuppressionDetail['suppressed']> {
  const byText = new Map<string, { kind: SuppressionKind; text: string; fingerprints: string[] }>();
  for (const [fingerprint, by] of suppressed) {
    const text = texts.get(by) ?? '';
    const known = byText.get(text);
    if (known === undefined) byText.set(text, { kind: by.kind, text, fingerprints: [fingerprint] });
    else known.fingerprints.push(fingerprint);
  }
  return [...byText.values()];
}
