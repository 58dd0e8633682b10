import type { Notification } from '../../../receivers/integration';
import { findAnnouncedAcknowledgement, type NotifiedAlert } from '../../../storage/notifications/notification-record';
import { describeEndedSilences } from '../../../suppression/silences/ended-silences';
import type { SilenceLookup } from '../../../suppression/silences/silence-lookup';
import type { GroupOnCall } from '../../flush-steps/flush';
import type { Delivery } from '../delivery-report.service';

/**
 * Returns the fields with which a notification says that its alerts fired during a silence that has ended since the
 * integration's last notification. Empty if there is no such silence.
 *
 * A page says so in `why`, which every built-in message shows. Other notifications say so in `wasSilenced`, which
 * Alertmanager's default messages don't show.
 */
export function noteEndedSilences(
  { integration, pending, previous }: Delivery<NotifiedAlert>,
  silences: Pick<SilenceLookup, 'isEmpty' | 'findLastEnded'>,
  onCall: GroupOnCall,
): Pick<Notification, 'why' | 'wasSilenced'> {
  if (silences.isEmpty || findAnnouncedAcknowledgement(pending) !== undefined) return {};
  const { decidedAtMs } = pending;
  const findEnded = ({ labels, startsAtMs }: NotifiedAlert) =>
    silences.findLastEnded(labels, Math.max(startsAtMs, previous?.atMs ?? 0), decidedAtMs);
  const zone = onCall.findZone(integration.receiver, decidedAtMs);
  const text = describeEndedSilences(pending.alerts, findEnded, zone, decidedAtMs);
  if (text === '') return {};
  return pending.kind === 'page' ? { why: `${pending.why ?? ''} ${text}`.trim() } : { wasSilenced: text };
}
