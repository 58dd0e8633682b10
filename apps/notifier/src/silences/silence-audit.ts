import { REPEAT, REPEAT_LOCATION } from '@tocsin/api/silences';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { AuditedChange } from '@tocsin/http/server/access/audit-log';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import type { Silence } from './silence';

type DescribedSilence = Pick<Silence, 'id' | 'matcherSets' | 'endsAtMs' | 'createdBy' | 'comment' | 'annotations'>;

/** Describes a saved silence for the audit log. `editedId` is the ID in the request, which is empty for a new one. */
export function describeSavedSilence(silence: DescribedSilence, editedId: string): AuditedChange {
  const { id, endsAtMs, comment } = silence;
  const until = formatRfc3339Millis(endsAtMs).replace(/\.\d+/, '');
  const details = `${formatSets(silence)} until ${until}${describeRepeat(silence)}: ${comment}`;
  if (editedId === '') return { action: 'silence.create', ...(id !== '' && { id }), summary: `silenced ${details}` };
  const verb = editedId === id ? 'updated the silence' : `replaced the silence ${editedId} with`;
  return { action: 'silence.update', id, summary: `${verb} ${details}` };
}

/** Describes an expired silence for the audit log. */
export function describeExpiredSilence(silence: DescribedSilence): AuditedChange {
  const { id, createdBy } = silence;
  return {
    action: 'silence.expire',
    id,
    summary: `expired the silence ${formatSets(silence)} of ${createdBy}${describeRepeat(silence)}`,
  };
}

function describeRepeat({ annotations }: DescribedSilence): string {
  const { [REPEAT]: cron, [REPEAT_LOCATION]: location = 'UTC' } = annotations;
  return cron === undefined ? '' : `, repeating "${cron}" in ${location}`;
}

function formatSets({ matcherSets }: DescribedSilence): string {
  return matcherSets.map(formatMatchers).join(' or ');
}
